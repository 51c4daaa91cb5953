// The faulty disk's model of the page cache: for each file, an undo log of the changes since its last fsync.

#include "faulty-disk.h"

enum { SECTOR = 512 };
// Beyond this much memory for undo logs, files become durable by themselves, as they do when a page cache fills up.
enum { MAX_LOG_BYTES = 48 << 20 };

// An undo record for a write or a change of size.
struct change {
  uint64_t time;      // the position among the changes to all files
  off_t start, end;   // the range that was written or truncated
  off_t old_size;     // the previous size of the file
  bool is_truncation;
  char old[];         // the previous contents of the range, up to `old_size`
};

// The undo log of a file, oldest change first. It is never empty.
struct unsynced {
  TAILQ_ENTRY(unsynced) link;
  struct inode *file;
  struct change **changes;
  size_t count, bytes;
  bool has_failed; // whether the last fsync failed
};

static TAILQ_HEAD(, unsynced) logs = TAILQ_HEAD_INITIALIZER(logs);
static size_t total_bytes;
static uint64_t now;

static off_t min(off_t a, off_t b) { return a < b ? a : b; }
static off_t max(off_t a, off_t b) { return a > b ? a : b; }

// Makes the current contents of a file durable.
void persist_writes(struct inode *file) {
  struct unsynced *log = file->unsynced;
  if (log == NULL) return;
  for (size_t index = 0; index < log->count; index++) free(log->changes[index]);
  total_bytes -= log->bytes;
  TAILQ_REMOVE(&logs, log, link);
  free(log->changes);
  free(log);
  file->unsynced = NULL;
  release_inode(file);
}

// Makes the current contents of all files durable.
void persist_all_writes(void) {
  while (!TAILQ_EMPTY(&logs)) persist_writes(TAILQ_FIRST(&logs)->file);
}

static void persist_largest_log(void) {
  struct unsynced *largest = TAILQ_FIRST(&logs), *log;
  TAILQ_FOREACH(log, &logs, link) {
    if (log->bytes > largest->bytes) largest = log;
  }
  persist_writes(largest->file);
}

static void record(struct inode *file, off_t start, off_t end, bool is_truncation) {
  off_t old_size = status_of(file).st_size;
  size_t saved = max(0, min(end, old_size) - start), bytes = sizeof(struct change) + saved;
  if (bytes > MAX_LOG_BYTES) return persist_writes(file);
  while (total_bytes + bytes > MAX_LOG_BYTES) persist_largest_log();
  if (file->unsynced == NULL) {
    file->unsynced = reallocate(NULL, sizeof *file->unsynced);
    *file->unsynced = (struct unsynced){.file = file};
    TAILQ_INSERT_TAIL(&logs, file->unsynced, link);
  }
  struct change *change = reallocate(NULL, bytes);
  *change = (struct change){now++, start, end, old_size, is_truncation};
  if (saved > 0) require(pread(file->fd, change->old, saved, start), "read a file");
  struct unsynced *log = file->unsynced;
  // The array doubles whenever its length is a power of two.
  if ((log->count & (log->count - 1)) == 0)
    log->changes = reallocate(log->changes, (2 * log->count + 1) * sizeof *log->changes);
  log->changes[log->count++] = change;
  log->bytes += bytes;
  total_bytes += bytes;
}

// Records a range that is about to be written. An empty range records only the size of the file.
void record_write(struct inode *file, off_t offset, off_t length) { record(file, offset, offset + length, false); }

// Changes the size of a file, like ftruncate.
int resize(struct inode *file, off_t size) {
  off_t old_size = status_of(file).st_size;
  if (size < old_size) record(file, size, old_size, true);
  if (size > old_size) record_write(file, old_size, 0);
  return ftruncate(file->fd, size);
}

// Restores the bytes that a change replaced between two offsets. Bytes that it appended are left alone.
static void restore(struct unsynced *log, struct change *change, off_t start, off_t end) {
  for (end = min(end, change->old_size); start < end;)
    start += require(pwrite(log->file->fd, change->old + (start - change->start), end - start, start), "undo a write");
}

static void restore_size(struct unsynced *log, off_t size) { require(ftruncate(log->file->fd, size), "restore a size"); }

// Undoes all changes but the first `kept`, and returns their number. The caller must then drop the log.
static long roll_back(struct unsynced *log, size_t kept) {
  for (size_t index = log->count; index-- > kept;)
    restore(log, log->changes[index], log->changes[index]->start, log->changes[index]->end);
  if (kept < log->count) restore_size(log, log->changes[kept]->old_size);
  return log->count - kept;
}

// Undoes the end of a file's latest remaining change, from a random sector boundary, or all of it.
static void tear(struct unsynced *log, struct change *change, struct power_failure *failure) {
  off_t first = change->start / SECTOR;
  off_t sectors = change->is_truncation ? 1 : max(1, (change->end + SECTOR - 1) / SECTOR - first);
  off_t boundary = max(change->start, (first + random_below(failure, sectors)) * SECTOR);
  restore(log, change, boundary, change->end);
  restore_size(log, boundary == change->start ? change->old_size : max(change->old_size, boundary));
}

// Keeps the changes to all files up to a random one, which is torn.
static long tear_writes(struct power_failure *failure) {
  struct unsynced *log;
  size_t total = 0;
  TAILQ_FOREACH(log, &logs, link) total += log->count;
  if (total == 0) return 0;
  size_t index = random_below(failure, total);
  for (log = TAILQ_FIRST(&logs); index >= log->count; log = TAILQ_NEXT(log, link)) index -= log->count;
  struct unsynced *torn_log = log;
  struct change *torn = log->changes[index];
  long lost = 1;
  TAILQ_FOREACH(log, &logs, link) {
    size_t kept = 0;
    while (kept < log->count && log->changes[kept]->time <= torn->time) kept++;
    lost += roll_back(log, kept);
  }
  tear(torn_log, torn, failure);
  return lost;
}

// Returns how many changes had been made when a sector or size was last written back: `low`, `high`, or any between.
static size_t writeback_point(uint64_t random, size_t low, size_t high) {
  return random % 3 == 0 ? low : random % 3 == 1 ? high : low + random / 3 % (high - low + 1);
}

// Leaves the size and each sector of a file as they were at independent random moments between two truncations.
static long reorder_writes(struct unsynced *log, struct power_failure *failure) {
  static const char zeros[SECTOR];
  size_t size_point = writeback_point(random_below(failure, UINT64_MAX), 0, log->count);
  size_t low = size_point, high = size_point;
  while (low > 0 && !log->changes[low - 1]->is_truncation) low--;
  while (high < log->count && !log->changes[high]->is_truncation) high++;
  long lost = roll_back(log, high);
  off_t size_after = status_of(log->file).st_size;
  off_t size = size_point < high ? log->changes[size_point]->old_size : size_after;
  uint64_t salt = random_below(failure, UINT64_MAX);
  for (size_t index = high; index-- > low;) {
    struct change *change = log->changes[index];
    bool is_lost = change->end > size || size_after > max(size, change->old_size);
    for (off_t start = change->start, end; start < min(change->end, size); start = end) {
      end = min(change->end, (start / SECTOR + 1) * SECTOR);
      if (index < writeback_point(scramble(salt + start / SECTOR), low, high)) continue;
      if (end > change->old_size) require(pwrite(log->file->fd, zeros, end - start, start), "undo a write");
      restore(log, change, start, end);
      is_lost = true;
    }
    lost += is_lost;
    size_after = change->old_size;
  }
  restore_size(log, size);
  return lost;
}

// Applies a power failure to the contents of all files. Returns the number of changes lost, wholly or in part.
long lose_writes(struct power_failure *failure) {
  long lost = failure->unsynced == TORN ? tear_writes(failure) : 0;
  struct unsynced *log;
  TAILQ_FOREACH(log, &logs, link) {
    if (failure->unsynced == LOST) lost += roll_back(log, 0);
    if (failure->unsynced == REORDERED) lost += reorder_writes(log, failure);
  }
  persist_all_writes();
  return lost;
}

// Discards the changes since a file's last fsync, as Linux does when writeback fails, and returns their number. The
// server still sees the same size, so a later fsync can make a gap of zeros durable.
long fail_writes(struct inode *file) {
  if (file->unsynced == NULL) return 0;
  off_t size = status_of(file).st_size;
  long lost = roll_back(file->unsynced, 0);
  persist_writes(file);
  require(resize(file, size), "restore a size");
  if (file->unsynced != NULL) file->unsynced->has_failed = true;
  return lost;
}

// Rolls back the files whose last fsync failed, which a new server must not see. Returns the number of changes lost.
long discard_failed_writes(void) {
  long lost = 0;
  for (struct unsynced *log = TAILQ_FIRST(&logs), *next; log != NULL; log = next) {
    next = TAILQ_NEXT(log, link);
    if (!log->has_failed) continue;
    // The first change only stands for those that `fail_writes` has counted.
    lost += roll_back(log, 0) - 1;
    persist_writes(log->file);
  }
  return lost;
}
