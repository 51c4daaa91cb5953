// The FUSE operations of the faulty disk. Each passes through to the backing directory and records how to undo it.
// The kernel checks permissions, handles locks, and turns msync and O_SYNC writes into fsyncs.

#include "faulty-disk.h"
#include <dirent.h>
#include <limits.h>
#include <sys/statvfs.h>

// The kernel may cache names and attributes indefinitely, because they change behind its back only between mounts.
static const double CACHE_SECONDS = 1e6;

static struct inode *inode_of(fuse_ino_t id) { return id == FUSE_ROOT_ID ? root : (struct inode *)(uintptr_t)id; }

static void reply_result(fuse_req_t request, int result) { fuse_reply_err(request, result < 0 ? errno : 0); }

// Describes an inode to the kernel, which thereby takes a reference to it.
static struct fuse_entry_param hand_out(struct inode *inode) {
  inode->lookups++;
  return (struct fuse_entry_param){
      .ino = (uintptr_t)inode, .attr = status_of(inode), .attr_timeout = CACHE_SECONDS, .entry_timeout = CACHE_SECONDS};
}

static void on_init(void *unused, struct fuse_conn_info *connection) {
  (void)unused;
  // Without these, O_TRUNC arrives as a truncation, asynchronous O_DSYNC writes are followed by an fsync, the kernel
  // clears setuid bits itself, and a read after a write needs no request for the attributes.
  connection->want &=
      ~(FUSE_CAP_ATOMIC_O_TRUNC | FUSE_CAP_ASYNC_DIO | FUSE_CAP_HANDLE_KILLPRIV | FUSE_CAP_AUTO_INVAL_DATA);
}

static void on_lookup(fuse_req_t request, fuse_ino_t parent, const char *name) {
  struct inode *inode = find_inode(inode_of(parent), name);
  if (inode == NULL && errno != ENOENT) return reply_result(request, -1);
  // An entry without an inode lets the kernel cache that the name does not exist.
  struct fuse_entry_param entry = inode ? hand_out(inode) : (struct fuse_entry_param){.entry_timeout = CACHE_SECONDS};
  fuse_reply_entry(request, &entry);
}

static void on_forget(fuse_req_t request, fuse_ino_t id, uint64_t lookups) {
  inode_of(id)->lookups -= lookups;
  release_inode(inode_of(id));
  fuse_reply_none(request);
}

static void on_getattr(fuse_req_t request, fuse_ino_t id, struct fuse_file_info *info) {
  (void)info;
  struct stat status = status_of(inode_of(id));
  fuse_reply_attr(request, &status, CACHE_SECONDS);
}

static struct timespec time_to_set(struct timespec time, bool is_set, bool is_now) {
  return is_set && !is_now ? time : (struct timespec){.tv_nsec = is_now ? UTIME_NOW : UTIME_OMIT};
}

static int set_attributes(struct inode *inode, struct stat *wanted, int fields) {
  uid_t user = fields & FUSE_SET_ATTR_UID ? wanted->st_uid : (uid_t)-1;
  gid_t group = fields & FUSE_SET_ATTR_GID ? wanted->st_gid : (gid_t)-1;
  struct timespec times[] = {
      time_to_set(wanted->st_atim, fields & FUSE_SET_ATTR_ATIME, fields & FUSE_SET_ATTR_ATIME_NOW),
      time_to_set(wanted->st_mtim, fields & FUSE_SET_ATTR_MTIME, fields & FUSE_SET_ATTR_MTIME_NOW),
  };
  if (fields & (FUSE_SET_ATTR_UID | FUSE_SET_ATTR_GID) && fchownat(inode->fd, "", user, group, AT_EMPTY_PATH) < 0)
    return -1;
  if (fields & FUSE_SET_ATTR_MODE && chmod(path_of(inode).text, wanted->st_mode) < 0) return -1;
  if (fields & FUSE_SET_ATTR_SIZE && resize(inode, wanted->st_size) < 0) return -1;
  return utimensat(AT_FDCWD, path_of(inode).text, times, 0);
}

static void on_setattr(fuse_req_t request, fuse_ino_t id, struct stat *wanted, int fields, struct fuse_file_info *info) {
  if (set_attributes(inode_of(id), wanted, fields) < 0) reply_result(request, -1);
  else on_getattr(request, id, info);
}

static void on_readlink(fuse_req_t request, fuse_ino_t id) {
  char target[PATH_MAX] = {0};
  if (readlinkat(inode_of(id)->fd, "", target, sizeof target - 1) < 0) reply_result(request, -1);
  else fuse_reply_readlink(request, target);
}

static void on_statfs(fuse_req_t request, fuse_ino_t id) {
  struct statvfs status;
  if (fstatvfs(inode_of(id)->fd, &status) < 0) return reply_result(request, -1);
  if (faults.failure == FULL) status.f_bfree = status.f_bavail = 0;
  fuse_reply_statfs(request, &status);
}

// Directories.

// Completes a call that tried to create an entry, with this result. `opened` is NULL unless the call also opens it.
static void reply_created(fuse_req_t request, int result, struct entry created, struct fuse_file_info *opened) {
  struct inode *inode = result < 0 ? NULL : find_inode(created.directory, created.name);
  if (inode == NULL) return reply_result(request, -1);
  const struct fuse_ctx *caller = fuse_req_ctx(request);
  gid_t group = status_of(created.directory).st_mode & S_ISGID ? (gid_t)-1 : caller->gid;
  require(fchownat(inode->fd, "", caller->uid, group, AT_EMPTY_PATH), "set the owner of a new file");
  record_link(inode, created);
  struct fuse_entry_param entry = hand_out(inode);
  if (opened != NULL) fuse_reply_create(request, &entry, opened);
  else fuse_reply_entry(request, &entry);
}

static void on_create(fuse_req_t request, fuse_ino_t parent, const char *name, mode_t mode, struct fuse_file_info *info) {
  struct entry entry = {inode_of(parent), name};
  reply_created(request, mknodat(entry.directory->fd, name, mode, 0), entry, info);
}

// Some servers create Unix sockets in their data directory.
static void on_mknod(fuse_req_t request, fuse_ino_t parent, const char *name, mode_t mode, dev_t device) {
  struct entry entry = {inode_of(parent), name};
  reply_created(request, mknodat(entry.directory->fd, name, mode, device), entry, NULL);
}

static void on_mkdir(fuse_req_t request, fuse_ino_t parent, const char *name, mode_t mode) {
  struct entry entry = {inode_of(parent), name};
  reply_created(request, mkdirat(entry.directory->fd, name, mode), entry, NULL);
}

static void on_symlink(fuse_req_t request, const char *target, fuse_ino_t parent, const char *name) {
  struct entry entry = {inode_of(parent), name};
  reply_created(request, symlinkat(target, entry.directory->fd, name), entry, NULL);
}

static void on_link(fuse_req_t request, fuse_ino_t id, fuse_ino_t parent, const char *name) {
  struct inode *inode = inode_of(id), *directory = inode_of(parent);
  if (linkat(AT_FDCWD, path_of(inode).text, directory->fd, name, AT_SYMLINK_FOLLOW) < 0) return reply_result(request, -1);
  record_link(inode, (struct entry){directory, name});
  struct fuse_entry_param entry = hand_out(inode);
  fuse_reply_entry(request, &entry);
}

// Handles both unlink and rmdir. The kernel has looked up the inode, checked its type, and still references it.
static void on_remove(fuse_req_t request, fuse_ino_t parent, const char *name) {
  struct inode *directory = inode_of(parent), *inode = find_inode(directory, name);
  if (inode == NULL || unlinkat(directory->fd, name, S_ISDIR(inode->type) ? AT_REMOVEDIR : 0) < 0)
    return reply_result(request, -1);
  record_unlink(inode, (struct entry){directory, name});
  reply_result(request, 0);
}

static void on_rename(fuse_req_t request, fuse_ino_t parent, const char *name, fuse_ino_t new_parent,
                      const char *new_name, unsigned flags) {
  if (flags & RENAME_WHITEOUT) return (void)fuse_reply_err(request, EINVAL);
  struct entry from = {inode_of(parent), name}, to = {inode_of(new_parent), new_name};
  struct inode *replaced = find_inode(to.directory, to.name), *inode = find_inode(from.directory, from.name);
  if (inode == NULL || renameat2(from.directory->fd, from.name, to.directory->fd, to.name, flags) < 0)
    return reply_result(request, -1);
  record_rename(inode, from, to, replaced, flags & RENAME_EXCHANGE);
  if (!crashes_in(RENAME, request)) reply_result(request, 0);
}

// Keeps no state between calls: the offsets are those of the backing directory.
static void on_readdir(fuse_req_t request, fuse_ino_t id, size_t size, off_t offset, struct fuse_file_info *info) {
  (void)info;
  DIR *directory = opendir(path_of(inode_of(id)).text);
  if (directory == NULL) return reply_result(request, -1);
  seekdir(directory, offset);
  char *buffer = reallocate(NULL, size);
  size_t used = 0;
  for (struct dirent *entry; (entry = readdir(directory)) != NULL;) {
    struct stat status = {.st_ino = entry->d_ino, .st_mode = DTTOIF(entry->d_type)};
    size_t length = fuse_add_direntry(request, buffer + used, size - used, entry->d_name, &status, entry->d_off);
    if (length > size - used) break;
    used += length;
  }
  fuse_reply_buf(request, buffer, used);
  free(buffer);
  closedir(directory);
}

// Contents. An open file needs no state either, so libfuse's defaults for open and release suffice.

static void on_read(fuse_req_t request, fuse_ino_t id, size_t size, off_t offset, struct fuse_file_info *info) {
  (void)info;
  char *buffer = reallocate(NULL, size + 1);
  ssize_t length = pread(inode_of(id)->fd, buffer, size, offset);
  if (length < 0) reply_result(request, -1);
  else fuse_reply_buf(request, buffer, length);
  free(buffer);
}

static void on_write(fuse_req_t request, fuse_ino_t id, const char *data, size_t size, off_t offset,
                     struct fuse_file_info *info) {
  (void)info;
  struct inode *file = inode_of(id);
  if (lacks_space(file, offset + size)) return (void)fuse_reply_err(request, ENOSPC);
  record_write(file, offset, size);
  ssize_t length = pwrite(file->fd, data, size, offset);
  if (length < 0) reply_result(request, -1);
  else if (!crashes_in(WRITE, request)) fuse_reply_write(request, length);
}

static void on_fallocate(fuse_req_t request, fuse_ino_t id, int mode, off_t offset, off_t length,
                         struct fuse_file_info *info) {
  (void)info;
  struct inode *file = inode_of(id);
  if (!(mode & FALLOC_FL_PUNCH_HOLE) && lacks_space(file, offset + length)) return (void)fuse_reply_err(request, ENOSPC);
  off_t size = status_of(file).st_size, end = offset + length;
  bool grows = end > size && !(mode & FALLOC_FL_KEEP_SIZE);
  bool zeroes = offset < size && mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE);
  if (zeroes) record_write(file, offset, (end < size ? end : size) - offset);
  else if (grows) record_write(file, size, 0);
  reply_result(request, fallocate(file->fd, mode, offset, length));
}

static void on_fsync(fuse_req_t request, fuse_ino_t id, int is_data_only, struct fuse_file_info *info) {
  (void)is_data_only, (void)info;
  start_sync(request, inode_of(id));
}

const struct fuse_lowlevel_ops operations = {
    .init = on_init,         .lookup = on_lookup,     .forget = on_forget,   .getattr = on_getattr,
    .setattr = on_setattr,   .readlink = on_readlink, .statfs = on_statfs,   .create = on_create,
    .mknod = on_mknod,       .mkdir = on_mkdir,       .symlink = on_symlink, .link = on_link,
    .unlink = on_remove,     .rmdir = on_remove,      .rename = on_rename,   .readdir = on_readdir,
    .read = on_read,         .write = on_write,       .fsync = on_fsync,     .fsyncdir = on_fsync,
    .fallocate = on_fallocate,
};
