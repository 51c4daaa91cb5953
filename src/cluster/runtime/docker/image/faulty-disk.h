// The declarations that the parts of the faulty disk share. faulty-disk.c has the overview and the crash model.

#pragma once

#define FUSE_USE_VERSION 31
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <sys/stat.h>
#include <unistd.h>

// What a power failure does to unsynced changes. See `PowerFailure` in src/api/cluster.ts.
struct power_failure {
  enum { LOST, TORN, REORDERED } unsynced;
  uint64_t random; // the state of the random number generator
};

// Scrambles the bits of a number, with the finalizer of SplitMix64.
static inline uint64_t scramble(uint64_t bits) {
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

// Returns a random number from 0 to `limit` - 1.
static inline uint64_t random_below(struct power_failure *failure, uint64_t limit) {
  return scramble(failure->random += 0x9e3779b97f4a7c15) % limit;
}

// Exits if a system call failed. Continuing after a failed rollback could leave a state that no real disk produces.
static inline long require(long result, const char *action) {
  if (result >= 0) return result;
  fprintf(stderr, "faulty-disk: cannot %s: %s\n", action, strerror(errno));
  exit(1);
}

// Like realloc, but exits if there is no memory.
static inline void *reallocate(void *memory, size_t size) {
  memory = realloc(memory, size);
  require(memory == NULL ? -1 : 0, "allocate memory");
  return memory;
}

// faulty-disk-inodes.c

// A file, directory or other object in the backing directory.
struct inode {
  LIST_ENTRY(inode) bucket;
  dev_t device;
  ino_t number;
  mode_t type;
  int fd;                    // open for reading and writing if this is a regular file, and O_PATH otherwise
  uint64_t lookups;          // references from the kernel
  long references;           // references from unsynced directory changes
  struct unsynced *unsynced; // NULL if the contents are durable
};

// A path through /proc to an inode, for the system calls that do not accept an O_PATH descriptor.
struct proc_path {
  char text[32];
};

extern struct inode *root;
struct inode *find_inode(struct inode *directory, const char *name);
void release_inode(struct inode *inode);
void forget_lookups(void);
struct stat status_of(struct inode *inode);
struct proc_path path_of(struct inode *inode);
void relink(struct inode *inode, struct inode *directory, const char *name);

// faulty-disk-writes.c

void record_write(struct inode *file, off_t offset, off_t length);
int resize(struct inode *file, off_t size);
void persist_writes(struct inode *file);
void persist_all_writes(void);
long fail_writes(struct inode *file);
long discard_failed_writes(void);
long lose_writes(struct power_failure *failure);

// faulty-disk-directories.c

// A directory entry.
struct entry {
  struct inode *directory;
  const char *name;
};

void record_link(struct inode *inode, struct entry to);
void record_unlink(struct inode *inode, struct entry from);
void record_rename(struct inode *inode, struct entry from, struct entry to, struct inode *replaced, bool is_exchange);
void persist_entries(struct inode *synced);
void persist_all_entries(void);
long lose_entries(struct power_failure *failure);

// faulty-disk-faults.c

enum call { WRITE, FSYNC, RENAME };

// The faults that are in effect.
extern struct faults {
  enum { HEALTHY, FULL, ERROR, LYING } failure;
  long sync_ms;
  struct crash_point {
    enum call call;
    long calls_left; // 0 if there is no crash point
    bool is_reached;
    struct power_failure failure;
  } crash_point;
} faults;

// See `DiskCounters` in src/api/monitor.ts.
extern struct counters {
  long calls, failed_calls, delayed_syncs, ignored_syncs, discarded_writes, crash_points;
} counters;

bool crashes_in(enum call call, fuse_req_t request);
bool lacks_space(struct inode *file, off_t size);
void start_sync(fuse_req_t request, struct inode *inode);
int finish_delayed_syncs(void);
void abandon_delayed_syncs(void);

// faulty-disk-operations.c

extern const struct fuse_lowlevel_ops operations;
