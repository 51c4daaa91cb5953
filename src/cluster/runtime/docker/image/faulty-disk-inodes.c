// The table of the faulty disk's inodes. Each one holds a descriptor, which follows it through renames and keeps the
// contents of a removed file until the removal is durable.

#include "faulty-disk.h"
#include <limits.h>
#include <sys/sendfile.h>

enum { BUCKETS = 4096 };

static LIST_HEAD(, inode) table[BUCKETS];
struct inode *root;

static int open_entry(struct inode *directory, const char *name, mode_t type) {
  return openat(directory->fd, name, O_NOFOLLOW | (S_ISREG(type) ? O_RDWR : O_PATH));
}

// Returns the inode of a directory entry, or NULL with errno set. The caller must reference or release it.
struct inode *find_inode(struct inode *directory, const char *name) {
  struct stat status;
  if (fstatat(directory->fd, name, &status, AT_SYMLINK_NOFOLLOW) < 0) return NULL;
  struct inode *inode;
  LIST_FOREACH(inode, &table[status.st_ino % BUCKETS], bucket) {
    if (inode->number == status.st_ino && inode->device == status.st_dev) return inode;
  }
  int fd = open_entry(directory, name, status.st_mode);
  if (fd < 0) return NULL;
  inode = reallocate(NULL, sizeof *inode);
  *inode = (struct inode){.device = status.st_dev, .number = status.st_ino, .type = status.st_mode & S_IFMT, .fd = fd};
  LIST_INSERT_HEAD(&table[status.st_ino % BUCKETS], inode, bucket);
  return inode;
}

// Frees an inode unless the kernel or a rollback still needs it. Accepts NULL.
void release_inode(struct inode *inode) {
  if (inode == NULL || inode->lookups > 0 || inode->references > 0) return;
  if (inode->unsynced != NULL) {
    // Nothing can bring this file back. Dropping its undo log releases it again.
    if (status_of(inode).st_nlink == 0) persist_writes(inode);
    return;
  }
  LIST_REMOVE(inode, bucket);
  close(inode->fd);
  free(inode);
}

// Drops the references of a kernel connection that has ended.
void forget_lookups(void) {
  for (int index = 0; index < BUCKETS; index++) {
    for (struct inode *inode = LIST_FIRST(&table[index]), *next; inode != NULL; inode = next) {
      next = LIST_NEXT(inode, bucket);
      inode->lookups = 0;
      release_inode(inode);
    }
  }
}

// Returns the current attributes of an inode.
struct stat status_of(struct inode *inode) {
  struct stat status;
  require(fstat(inode->fd, &status), "read the attributes of a file");
  return status;
}

// Returns a path that leads to an inode even if it has no name.
struct proc_path path_of(struct inode *inode) {
  struct proc_path path;
  snprintf(path.text, sizeof path.text, "/proc/self/fd/%d", inode->fd);
  return path;
}

// Creates an empty object of the same kind as an inode.
static int create_like(struct inode *inode, struct inode *directory, const char *name, struct stat status) {
  if (S_ISDIR(inode->type)) return mkdirat(directory->fd, name, status.st_mode);
  if (!S_ISLNK(inode->type)) return mknodat(directory->fd, name, status.st_mode, status.st_rdev);
  char target[PATH_MAX] = {0};
  require(readlinkat(inode->fd, "", target, sizeof target - 1), "read a symbolic link");
  return symlinkat(target, directory->fd, name);
}

// Gives an inode back a name that it had. Linux cannot link an inode that has no name left, so that one is copied.
void relink(struct inode *inode, struct inode *directory, const char *name) {
  struct stat status = status_of(inode);
  if (status.st_nlink > 0 && !S_ISDIR(inode->type)) {
    require(linkat(AT_FDCWD, path_of(inode).text, directory->fd, name, AT_SYMLINK_FOLLOW), "restore a link");
    return;
  }
  require(create_like(inode, directory, name, status), "restore a file");
  int copy = require(open_entry(directory, name, inode->type), "open a restored file");
  off_t offset = 0;
  while (S_ISREG(inode->type) && require(sendfile(copy, inode->fd, &offset, 1 << 30), "copy a file") > 0) continue;
  require(fchownat(directory->fd, name, status.st_uid, status.st_gid, AT_SYMLINK_NOFOLLOW), "restore an owner");
  utimensat(directory->fd, name, (struct timespec[]){status.st_atim, status.st_mtim}, AT_SYMLINK_NOFOLLOW);
  // The inode's key in the table is now stale, which is harmless because a power failure ends by freeing all inodes.
  close(inode->fd);
  inode->fd = copy;
}
