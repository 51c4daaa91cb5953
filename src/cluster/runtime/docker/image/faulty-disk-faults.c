// The faults that the faulty disk injects into calls: crash points, a full disk, and fsyncs that are slow, fail or lie.

#include "faulty-disk.h"
#include <signal.h>
#include <time.h>

// How often the callers of delayed fsyncs are checked for having been killed.
enum { KILL_CHECK_MS = 20 };

// An fsync that has not been answered yet. The kernel keeps its inode referenced until then.
struct delayed_sync {
  TAILQ_ENTRY(delayed_sync) link;
  fuse_req_t request;
  struct inode *inode;
  int64_t due_ms, next_check_ms;
};

static TAILQ_HEAD(, delayed_sync) delayed_syncs = TAILQ_HEAD_INITIALIZER(delayed_syncs);
struct faults faults;
struct counters counters;

// Counts a call. If it is the crash point, drops the request and returns true, and the main loop then cuts the power.
bool crashes_in(enum call call, fuse_req_t request) {
  struct crash_point *point = &faults.crash_point;
  counters.calls++;
  if (point->call != call || point->calls_left <= 0 || --point->calls_left > 0) return false;
  point->is_reached = true;
  fuse_reply_none(request);
  return true;
}

// Returns whether a call must fail because the disk is full and the file would have to grow to this size.
bool lacks_space(struct inode *file, off_t size) {
  if (faults.failure != FULL || size <= status_of(file).st_size) return false;
  counters.failed_calls++;
  return true;
}

static void finish_sync(fuse_req_t request, struct inode *inode) {
  if (faults.failure == ERROR) {
    counters.failed_calls++;
    counters.discarded_writes += fail_writes(inode);
  } else if (faults.failure == LYING) {
    counters.ignored_syncs++;
  } else {
    persist_writes(inode);
    persist_entries(inode);
  }
  fuse_reply_err(request, faults.failure == ERROR ? EIO : 0);
}

static int64_t now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * INT64_C(1000) + now.tv_nsec / 1000000;
}

// Handles an fsync of a file or directory. If it is delayed, nothing becomes durable until the delay has passed.
void start_sync(fuse_req_t request, struct inode *inode) {
  if (crashes_in(FSYNC, request)) return;
  if (faults.sync_ms <= 0) return finish_sync(request, inode);
  counters.delayed_syncs++;
  struct delayed_sync *sync = reallocate(NULL, sizeof *sync);
  // The extra millisecond makes up for rounding down.
  *sync = (struct delayed_sync){.request = request, .inode = inode, .due_ms = now_ms() + faults.sync_ms + 1};
  TAILQ_INSERT_TAIL(&delayed_syncs, sync, link);
}

// Returns whether a thread has been killed, in which case it only waits for its request to be answered. FUSE's
// interrupts cannot tell: they are sent for any signal, which must not make fsync fail, and only once per request.
static bool is_killed(pid_t thread) {
  char line[128];
  snprintf(line, sizeof line, "/proc/%d/status", thread);
  FILE *status = fopen(line, "r");
  if (status == NULL) return false;
  unsigned long long pending = 0;
  while (fgets(line, sizeof line, status) != NULL && sscanf(line, "SigPnd: %llx", &pending) != 1) continue;
  fclose(status);
  return pending >> (SIGKILL - 1) & 1;
}

static void remove_sync(struct delayed_sync *sync) {
  TAILQ_REMOVE(&delayed_syncs, sync, link);
  free(sync);
}

// Answers the delayed fsyncs that are due or whose callers were killed. Returns the timeout for poll.
int finish_delayed_syncs(void) {
  int64_t now = now_ms(), timeout = KILL_CHECK_MS;
  for (struct delayed_sync *sync = TAILQ_FIRST(&delayed_syncs), *next; sync != NULL; sync = next) {
    next = TAILQ_NEXT(sync, link);
    bool is_due = now >= sync->due_ms, needs_check = is_due || now >= sync->next_check_ms;
    if (needs_check && is_killed(fuse_req_ctx(sync->request)->pid)) {
      fuse_reply_err(sync->request, EINTR);
      remove_sync(sync);
    } else if (is_due) {
      finish_sync(sync->request, sync->inode);
      remove_sync(sync);
    } else {
      if (needs_check) sync->next_check_ms = now + KILL_CHECK_MS;
      if (sync->due_ms - now < timeout) timeout = sync->due_ms - now;
    }
  }
  return TAILQ_EMPTY(&delayed_syncs) ? -1 : timeout;
}

// Drops the delayed fsyncs of a connection that is about to be aborted.
void abandon_delayed_syncs(void) {
  while (!TAILQ_EMPTY(&delayed_syncs)) {
    fuse_reply_none(TAILQ_FIRST(&delayed_syncs)->request);
    remove_sync(TAILQ_FIRST(&delayed_syncs));
  }
}
