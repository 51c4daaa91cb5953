// A FUSE file system that injects disk faults, in the manner of LazyFS.
//
//     faulty-disk FOLDER MOUNTPOINT
//
// Writes to MOUNTPOINT pass through to FOLDER immediately. Until a file is fsynced, an undo log keeps the bytes that each
// write replaced. Standard input takes one command per line, and each response is the number of writes affected:
//
//     lose      rolls back all unsynced writes, latest first, as in a power failure
//     settle    makes all writes durable
//     reopen    rolls back the writes to files whose last fsync failed, which a new process must not see
//     full      keeps files from growing
//     error     makes fsync fail and discard the writes that it should have flushed
//     lying     makes fsync succeed without doing anything
//     sound     ends full, error and lying
//     slow MS   adds this latency to every fsync
//
// Creating, renaming and removing files is always durable, as on a journaling file system.

#define FUSE_USE_VERSION 31
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

// An undo record: the bytes that an unsynced write replaced, and the previous size of the file.
struct change {
  struct change *previous;
  off_t offset;
  off_t file_size;
  size_t length;
  char old[];
};

// A file with unsynced writes.
struct unsynced {
  struct unsynced *next;
  ino_t inode;
  int file;
  int has_failed; // whether the last fsync failed
  struct change *last;
};

static struct unsynced *all_unsynced;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int root;

static enum { HEALTHY, FULL, ERROR, LYING } failure;
static long sync_ms;

static struct unsynced *unsynced_of(int file, ino_t inode) {
  struct unsynced *entry = all_unsynced;
  while (entry != NULL && entry->inode != inode) entry = entry->next;
  if (entry != NULL) return entry;
  // The file is reopened, because it may be closed or unlinked before the power fails.
  char path[32];
  snprintf(path, sizeof path, "/proc/self/fd/%d", file);
  entry = malloc(sizeof *entry);
  *entry = (struct unsynced){.next = all_unsynced, .inode = inode, .file = open(path, O_RDWR | O_CLOEXEC)};
  return all_unsynced = entry;
}

// Appends an undo record for a range that is about to be overwritten.
static void remember(int file, off_t offset, size_t length) {
  struct stat state;
  if (fstat(file, &state) < 0) return;
  size_t left = offset < state.st_size ? (size_t)(state.st_size - offset) : 0;
  size_t kept = left < length ? left : length;
  struct unsynced *entry = unsynced_of(file, state.st_ino);
  struct change *change = malloc(sizeof *change + kept);
  ssize_t was_read = kept > 0 ? pread(entry->file, change->old, kept, offset) : 0;
  change->previous = entry->last;
  change->offset = offset;
  change->file_size = state.st_size;
  change->length = was_read > 0 ? (size_t)was_read : 0;
  entry->last = change;
}

enum outcome { DURABLE, LOST };

// Removes a file from the list, rolling back its writes if they are lost. Returns their number.
static long settle(struct unsynced **slot, enum outcome outcome) {
  struct unsynced *entry = *slot;
  long count = 0;
  for (struct change *change = entry->last; change != NULL; count++) {
    if (outcome == LOST) {
      if (pwrite(entry->file, change->old, change->length, change->offset) < 0) perror("faulty-disk: pwrite");
      if (ftruncate(entry->file, change->file_size) < 0) perror("faulty-disk: ftruncate");
    }
    struct change *previous = change->previous;
    free(change);
    change = previous;
  }
  *slot = entry->next;
  close(entry->file);
  free(entry);
  return count;
}

static long settle_all(enum outcome outcome) {
  long count = 0;
  while (all_unsynced != NULL) count += settle(&all_unsynced, outcome);
  return count;
}

static long take_back_failed(void) {
  long count = 0;
  for (struct unsynced **slot = &all_unsynced; *slot != NULL;) {
    if ((*slot)->has_failed) count += settle(slot, LOST);
    else slot = &(*slot)->next;
  }
  return count;
}

// Discards the writes since the last fsync. The writer still sees the same file size, padded with zeros.
static void fail_to_sync(struct unsynced **slot, off_t size) {
  int file = dup((*slot)->file);
  settle(slot, LOST);
  remember(file, size, 0);
  if (ftruncate(file, size) < 0) perror("faulty-disk: ftruncate");
  all_unsynced->has_failed = 1;
  close(file);
}

// Performs an fsync under the current faults. Returns 0 or a negative errno.
static int sync_file(int file) {
  struct stat state;
  usleep(sync_ms * 1000);
  if (fstat(file, &state) < 0) return -errno;
  pthread_mutex_lock(&lock);
  int fails = failure == ERROR;
  struct unsynced **slot = &all_unsynced;
  while (*slot != NULL && (*slot)->inode != state.st_ino) slot = &(*slot)->next;
  if (*slot != NULL && fails) fail_to_sync(slot, state.st_size);
  else if (*slot != NULL && failure != LYING) settle(slot, DURABLE);
  pthread_mutex_unlock(&lock);
  return fails ? -EIO : 0;
}

static void *obey(void *unused) {
  char line[32];
  while (fgets(line, sizeof line, stdin) != NULL) {
    long count = 0;
    line[strcspn(line, "\n")] = '\0';
    pthread_mutex_lock(&lock);
    if (strcmp(line, "lose") == 0) count = settle_all(LOST);
    if (strcmp(line, "settle") == 0) count = settle_all(DURABLE);
    if (strcmp(line, "reopen") == 0) count = take_back_failed();
    if (strcmp(line, "full") == 0) failure = FULL;
    if (strcmp(line, "error") == 0) failure = ERROR;
    if (strcmp(line, "lying") == 0) failure = LYING;
    if (strcmp(line, "sound") == 0) failure = HEALTHY;
    if (strncmp(line, "slow ", 5) == 0) sync_ms = atol(line + 5);
    pthread_mutex_unlock(&lock);
    printf("%ld\n", count);
    fflush(stdout);
  }
  return unused;
}

// The FUSE operations. Those that do not change the contents of a file are passed through.

static const char *below(const char *path) { return path[1] == '\0' ? "." : path + 1; }
static int result(int returned) { return returned < 0 ? -errno : 0; }

// Makes the calling process the owner of a file that this program created for it.
static void give_to_caller(const char *path) {
  struct fuse_context *caller = fuse_get_context();
  if (fchownat(root, below(path), caller->uid, caller->gid, AT_SYMLINK_NOFOLLOW) < 0) perror("faulty-disk: chown");
}

static int on_getattr(const char *path, struct stat *state, struct fuse_file_info *info) {
  return result(info ? fstat(info->fh, state) : fstatat(root, below(path), state, AT_SYMLINK_NOFOLLOW));
}

static int on_open(const char *path, struct fuse_file_info *info) {
  // The undo log needs read access, and the kernel computes the offset of appends.
  int access_mode = (info->flags & O_ACCMODE) == O_RDONLY ? O_RDONLY : O_RDWR;
  int file = openat(root, below(path), access_mode | O_CLOEXEC);
  info->fh = file;
  return result(file);
}

static int on_create(const char *path, mode_t mode, struct fuse_file_info *info) {
  int file = openat(root, below(path), O_RDWR | O_CREAT | O_CLOEXEC | (info->flags & O_EXCL), mode);
  if (file < 0) return -errno;
  give_to_caller(path);
  info->fh = file;
  return 0;
}

static int on_read(const char *path, char *buffer, size_t length, off_t offset, struct fuse_file_info *info) {
  (void)path;
  ssize_t count = pread(info->fh, buffer, length, offset);
  return count < 0 ? -errno : (int)count;
}

// Returns whether the disk is full and the file would have to grow.
static int lacks_space(int file, off_t size) {
  struct stat state;
  return failure == FULL && fstat(file, &state) == 0 && size > state.st_size;
}

static int on_write(const char *path, const char *buffer, size_t length, off_t offset, struct fuse_file_info *info) {
  (void)path;
  if (lacks_space(info->fh, offset + length)) return -ENOSPC;
  pthread_mutex_lock(&lock);
  remember(info->fh, offset, length);
  int status = result(pwrite(info->fh, buffer, length, offset));
  pthread_mutex_unlock(&lock);
  if (status == 0 && info->flags & (O_SYNC | O_DSYNC)) status = sync_file(info->fh);
  return status < 0 ? status : (int)length;
}

static int on_fsync(const char *path, int only_data, struct fuse_file_info *info) {
  (void)path, (void)only_data;
  return sync_file(info->fh);
}

static int on_truncate(const char *path, off_t size, struct fuse_file_info *info) {
  int file = info ? (int)info->fh : openat(root, below(path), O_RDWR | O_CLOEXEC);
  struct stat state;
  if (file < 0 || fstat(file, &state) < 0) return -errno;
  pthread_mutex_lock(&lock);
  remember(file, size, state.st_size > size ? state.st_size - size : 0);
  int status = result(ftruncate(file, size));
  pthread_mutex_unlock(&lock);
  if (!info) close(file);
  return status;
}

static int on_fallocate(const char *path, int mode, off_t offset, off_t length, struct fuse_file_info *info) {
  (void)path;
  if (lacks_space(info->fh, offset + length)) return -ENOSPC;
  pthread_mutex_lock(&lock);
  remember(info->fh, offset, length);
  int status = result(fallocate(info->fh, mode, offset, length));
  pthread_mutex_unlock(&lock);
  return status;
}

static int on_release(const char *path, struct fuse_file_info *info) {
  (void)path;
  close(info->fh);
  return 0;
}

static int on_readdir(const char *path, void *list, fuse_fill_dir_t add, off_t from, struct fuse_file_info *info,
                      enum fuse_readdir_flags flags) {
  (void)from, (void)info, (void)flags;
  int file = openat(root, below(path), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  DIR *directory = file < 0 ? NULL : fdopendir(file);
  if (directory == NULL) return -errno;
  for (struct dirent *entry; (entry = readdir(directory)) != NULL;) add(list, entry->d_name, NULL, 0, 0);
  closedir(directory);
  return 0;
}

static int on_mkdir(const char *path, mode_t mode) {
  int status = result(mkdirat(root, below(path), mode));
  if (status == 0) give_to_caller(path);
  return status;
}

// Some servers create Unix sockets in their data directory.
static int on_mknod(const char *path, mode_t mode, dev_t device) {
  int status = result(mknodat(root, below(path), mode, device));
  if (status == 0) give_to_caller(path);
  return status;
}

static int on_unlink(const char *path) { return result(unlinkat(root, below(path), 0)); }
static int on_rmdir(const char *path) { return result(unlinkat(root, below(path), AT_REMOVEDIR)); }
static int on_rename(const char *from, const char *to, unsigned flags) {
  return result(renameat2(root, below(from), root, below(to), flags));
}
static int on_link(const char *from, const char *to) { return result(linkat(root, below(from), root, below(to), 0)); }
static int on_symlink(const char *content, const char *path) { return result(symlinkat(content, root, below(path))); }
static int on_readlink(const char *path, char *buffer, size_t size) {
  ssize_t length = readlinkat(root, below(path), buffer, size - 1);
  if (length < 0) return -errno;
  buffer[length] = '\0';
  return 0;
}
static int on_chmod(const char *path, mode_t mode, struct fuse_file_info *info) {
  (void)info;
  return result(fchmodat(root, below(path), mode, 0));
}
static int on_chown(const char *path, uid_t user, gid_t group, struct fuse_file_info *info) {
  (void)info;
  return result(fchownat(root, below(path), user, group, AT_SYMLINK_NOFOLLOW));
}
static int on_utimens(const char *path, const struct timespec times[2], struct fuse_file_info *info) {
  (void)info;
  return result(utimensat(root, below(path), times, AT_SYMLINK_NOFOLLOW));
}
static int on_statfs(const char *path, struct statvfs *state) {
  (void)path;
  int status = result(fstatvfs(root, state));
  if (failure == FULL) state->f_bfree = state->f_bavail = 0;
  return status;
}

static void *on_init(struct fuse_conn_info *connection, struct fuse_config *config) {
  (void)connection;
  config->use_ino = 1;
  // The kernel may cache names but not attributes, because a power failure changes file sizes.
  config->attr_timeout = 0;
  config->entry_timeout = config->negative_timeout = 1e6;
  pthread_t thread;
  pthread_create(&thread, NULL, obey, NULL);
  // The file system is now mounted.
  printf("ready\n");
  fflush(stdout);
  return NULL;
}

static const struct fuse_operations operations = {
    .init = on_init,         .getattr = on_getattr,   .open = on_open,         .create = on_create,
    .read = on_read,         .write = on_write,       .fsync = on_fsync,       .truncate = on_truncate,
    .release = on_release,   .readdir = on_readdir,   .mkdir = on_mkdir,       .unlink = on_unlink,
    .rmdir = on_rmdir,       .rename = on_rename,     .link = on_link,         .symlink = on_symlink,
    .readlink = on_readlink, .chmod = on_chmod,       .chown = on_chown,       .utimens = on_utimens,
    .statfs = on_statfs,     .fallocate = on_fallocate, .mknod = on_mknod,
};

int main(int count, char **argv) {
  if (count != 3 || (root = open(argv[1], O_RDONLY | O_DIRECTORY | O_CLOEXEC)) < 0) {
    fprintf(stderr, "usage: faulty-disk FOLDER MOUNTPOINT\n");
    return 2;
  }
  umask(0);
  char *options[] = {argv[0], "-f", "-o", "allow_other,default_permissions", argv[2], NULL};
  return fuse_main(5, options, &operations, NULL);
}
