// The faulty disk's model of the metadata journal: an undo log of the directory changes that are not durable yet.
// faulty-disk.c states the rules.

#include "faulty-disk.h"

// Beyond this many, the oldest changes become durable by themselves, as they do when a journal fills up.
enum { MAX_CHANGES = 2048 };

// An undo record for a link (only `to`), an unlink (only `from`) or a rename (both). It references all its inodes.
struct change {
  TAILQ_ENTRY(change) link;
  struct inode *inode;
  struct entry from, to;
  struct inode *replaced; // what `to` named before a rename, if anything
  bool is_exchange;       // whether `replaced` moved to `from`
  bool is_durable;        // a mark for `persist_entries`
};

static TAILQ_HEAD(journal, change) journal = TAILQ_HEAD_INITIALIZER(journal);
static size_t count;

static void add_references(struct change *change, int amount) {
  struct inode *inodes[] = {change->inode, change->replaced, change->from.directory, change->to.directory};
  for (size_t index = 0; index < sizeof inodes / sizeof *inodes; index++) {
    if (inodes[index] == NULL) continue;
    inodes[index]->references += amount;
    release_inode(inodes[index]);
  }
}

// Removes a change from the journal, which makes it durable unless it has been undone.
static void drop(struct change *change) {
  TAILQ_REMOVE(&journal, change, link);
  count--;
  add_references(change, -1);
  free((char *)change->from.name);
  free((char *)change->to.name);
  free(change);
}

static const char *copy_name(const char *name) {
  return name == NULL ? NULL : strcpy(reallocate(NULL, strlen(name) + 1), name);
}

// Records a rename that has happened.
void record_rename(struct inode *inode, struct entry from, struct entry to, struct inode *replaced, bool is_exchange) {
  struct change *change = reallocate(NULL, sizeof *change);
  from.name = copy_name(from.name);
  to.name = copy_name(to.name);
  *change = (struct change){.inode = inode, .from = from, .to = to, .replaced = replaced, .is_exchange = is_exchange};
  add_references(change, 1);
  TAILQ_INSERT_TAIL(&journal, change, link);
  if (++count > MAX_CHANGES) drop(TAILQ_FIRST(&journal));
}

// Records that an inode was created or got another name.
void record_link(struct inode *inode, struct entry to) { record_rename(inode, (struct entry){0}, to, NULL, false); }

// Records that a name was removed.
void record_unlink(struct inode *inode, struct entry from) { record_rename(inode, from, (struct entry){0}, NULL, false); }

static bool is_same_entry(struct entry a, struct entry b) {
  return a.directory != NULL && a.directory == b.directory && strcmp(a.name, b.name) == 0;
}

static bool changes_entry(struct change *change, struct entry entry) {
  return is_same_entry(change->from, entry) || is_same_entry(change->to, entry);
}

static bool changes_names_of(struct change *change, struct inode *inode) {
  return inode != NULL && (change->inode == inode || change->replaced == inode);
}

static bool changes_tree(struct change *change) {
  return S_ISDIR(change->inode->type) || (change->replaced != NULL && S_ISDIR(change->replaced->type));
}

// Returns whether two changes must reach the disk in order. If not, either can be undone without the other.
static bool are_dependent(struct change *a, struct change *b) {
  return changes_tree(a) || changes_tree(b) || changes_names_of(a, b->inode) || changes_names_of(a, b->replaced) ||
         changes_entry(a, b->from) || changes_entry(a, b->to);
}

// Makes all directory changes durable.
void persist_all_entries(void) {
  while (!TAILQ_EMPTY(&journal)) drop(TAILQ_FIRST(&journal));
}

// Makes the directory changes durable that an fsync of this file or directory covers.
void persist_entries(struct inode *synced) {
  bool is_any_covered = false;
  struct change *change;
  TAILQ_FOREACH(change, &journal, link) {
    change->is_durable =
        changes_names_of(change, synced) || change->from.directory == synced || change->to.directory == synced;
    is_any_covered |= change->is_durable;
  }
  if (!is_any_covered && S_ISREG(synced->type)) return persist_all_entries();
  for (struct change *later = TAILQ_LAST(&journal, journal), *previous; later != NULL; later = previous) {
    previous = TAILQ_PREV(later, journal, link);
    if (!later->is_durable) continue;
    for (change = previous; change != NULL; change = TAILQ_PREV(change, journal, link))
      change->is_durable = change->is_durable || are_dependent(change, later);
    drop(later);
  }
}

static void undo(struct change *change) {
  struct entry from = change->from, to = change->to;
  if (to.directory == NULL) {
    relink(change->inode, from.directory, from.name);
  } else if (from.directory == NULL) {
    require(unlinkat(to.directory->fd, to.name, S_ISDIR(change->inode->type) ? AT_REMOVEDIR : 0), "undo a link");
  } else {
    unsigned flags = change->is_exchange ? RENAME_EXCHANGE : 0;
    require(renameat2(to.directory->fd, to.name, from.directory->fd, from.name, flags), "undo a rename");
    if (change->replaced != NULL && !change->is_exchange) relink(change->replaced, to.directory, to.name);
  }
}

// Applies a power failure to the directories, and returns the number of changes lost: all, or those after a random one.
long lose_entries(struct power_failure *failure) {
  size_t lost = failure->unsynced == LOST ? count : random_below(failure, count + 1);
  for (size_t index = 0; index < lost; index++) {
    undo(TAILQ_LAST(&journal, journal));
    drop(TAILQ_LAST(&journal, journal));
  }
  persist_all_entries();
  return lost;
}
