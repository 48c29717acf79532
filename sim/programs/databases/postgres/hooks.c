/*
 * The part of the preloaded library that knows Postgres. It uses the hooks that Postgres exports for extensions (executor.h and
 * objectaccess.h), and needs none of its headers. In another server, all the weak symbols below are null.
 *
 * Statements of different connections overlap because a process takes time at three kinds of places, where it holds no internal lock:
 * 1. When a statement has its snapshot and its table locks, but has not touched a row.
 * 2. Between two rows. The last such place comes after the last write and before the commit.
 * 3. Between the objects that a statement creates, changes or empties, each of which it locks in turn.
 * The commit itself takes time in `fsync`, while its rows are locked but not yet visible. With replication, it may take more
 * time after that; see `woke_log_sender`.
 */
#include <stddef.h>
#include <string.h>

#include "../real/preload.h"

/* The first fields of PlanState (execnodes.h) and QueryDesc (execdesc.h). They are the same from Postgres 15 to 18. */
struct node {
  int tag;
  void *plan, *state;
  void *(*next_row)(struct node *), *(*real_next_row)(struct node *);
  void *instrumentation;
};
struct query {
  int operation;
  void *statement, *text, *snapshot, *crosscheck_snapshot, *destination, *parameters, *environment;
  int instrument_options;
  void *columns, *state;
  struct node *root;
};
typedef bool visitor(struct node *, void *);

#define FROM_POSTGRES extern __attribute__((weak))
FROM_POSTGRES void (*ExecutorStart_hook)(struct query *, int);
FROM_POSTGRES void standard_ExecutorStart(struct query *, int);
/* The second name is that of Postgres 16 and later. */
FROM_POSTGRES bool planstate_tree_walker(struct node *, visitor, void *), planstate_tree_walker_impl(struct node *, visitor, void *);
FROM_POSTGRES struct { int64_t records; } pgWalUsage;
FROM_POSTGRES void (*object_access_hook)(int access, unsigned catalog, unsigned object, int part, void *argument);
FROM_POSTGRES char *get_func_name(unsigned function);
FROM_POSTGRES void pfree(void *);
FROM_POSTGRES const char *debug_query_string;
FROM_POSTGRES bool am_walsender;
FROM_POSTGRES volatile uint32_t CritSectionCount;
FROM_POSTGRES char my_exec_path[], pkglib_path[];
FROM_POSTGRES void get_share_path(const char *program, char *folder);

enum { OAT_FUNCTION_EXECUTE = 4, MAXPGPATH = 1024 };

int is_postgres(void) { return &ExecutorStart_hook != nullptr; }

/* ---- Overlapping statements ---- */

/* After this many steps a request takes no more time, so that the watchdog ends an endless one. */
enum { STEPS_MAX = 100000 };

/* How many statements, rows and objects the current request has begun, including those of its functions and triggers. */
static uint64_t steps;

void begin_request(void) { steps = 0; }

static bool starts_with(const char *text, const char *start) { return text && !strncmp(text, start, strlen(start)); }

/* No other process runs in the middle of the statements that track changes (change-log.ts), and they take no time. */
static bool tracks_changes(const char *text) {
  return starts_with(text, "/* skerry tracks changes */") || starts_with(text, "insert into information_schema._skerry");
}

/* Takes time with odds of `weight` in 16 at first. The odds fall, so that n steps take time about weight × ln(n / 16) times. */
static void step(unsigned weight) {
  if (tracks_changes(debug_query_string)) return;
  if (steps < STEPS_MAX && draw_for_schedule() % (16 + steps++) < weight) take_time(EXECUTING);
}

/* Others notice a pause mostly if it follows the writing or locking of a row, and the log shows whether there was one. */
static void *next_row(struct node *node) {
  static int64_t records_before;
  unsigned weight = pgWalUsage.records == records_before ? 1 : 8;
  records_before = pgWalUsage.records;
  step(weight);
  return node->real_next_row(node);
}

static bool intercept_rows(struct node *node, void *unused) {
  /* EXPLAIN ANALYZE uses the same field to count rows. */
  if (!node->instrumentation) node->next_row = next_row;
  return (planstate_tree_walker ? planstate_tree_walker : planstate_tree_walker_impl)(node, intercept_rows, nullptr);
}

static void start_statement(struct query *query, int flags) {
  standard_ExecutorStart(query, flags);
  if (query->root->state != query->state) refuse(UNKNOWN_VERSION, "");
  if (tracks_changes(query->text)) return;
  intercept_rows(query->root, nullptr);
  step(16);
}

/* ---- Commits that are announced before they are visible ----
 * A commit flushes its record, wakes the processes that send the log, and only then shows its rows to other connections (XLogFlush in
 * xlog.c; RecordTransactionCommit and ProcArrayEndTransaction in xact.c). The operating system often runs a woken process in place of
 * the one that woke it. So a subscriber or a standby can have a row that the primary does not show yet. The rows stay locked meanwhile,
 * and notifications are sent later, as Postgres itself sees to. */

int is_sending_log(void) { return &am_walsender && am_walsender; }

/* A commit stays in a critical section until it has marked itself as committed. Nobody holds the lock of the log at this point. */
void woke_log_sender(void) {
  if (CritSectionCount > 0) take_time(COMMITTING);
}

/* ---- The real machine ---- */

/* The beginnings of the names of functions that list or change real files, or show their times. */
static const char *const file_functions[] = {"pg_ls_", "pg_stat_file", "pg_logdir_ls", "pg_file_"};

static void check_function(unsigned function) {
  char *name = get_func_name(function);
  if (!name) return;
  for (size_t index = 0; index < sizeof file_functions / sizeof *file_functions; index++) {
    if (starts_with(name, file_functions[index])) refuse(CALLS_FUNCTION, name);
  }
  pfree(name);
}

int is_part_of_postgres(const char *path) {
  char share_path[MAXPGPATH];
  get_share_path(my_exec_path, share_path);
  return !strncmp(path, share_path, strlen(share_path)) || !strncmp(path, pkglib_path, strlen(pkglib_path)) || strstr(path, "/zoneinfo");
}

/* ---- The hooks ---- */

static void access_object(int access, unsigned catalog, unsigned object, int part, void *argument) {
  if (access == OAT_FUNCTION_EXECUTE) check_function(object);
  else step(2);
}

/* Extensions such as pg_stat_statements come later, and call the hooks that they replace. */
void hook_into_postgres(void) {
  ExecutorStart_hook = start_statement;
  object_access_hook = access_object;
}
