/* What `preload.c`, which works for any server, `../postgres/hooks.c` and `../redis/module.c` need from each other. */
#include <stddef.h>
#include <stdint.h>

#pragma GCC visibility push(hidden)

/* What a parked process is doing. It is busy unless it is idle. `channel.ts` has the same numbers. */
enum activity { IDLE, EXECUTING, SYNCING, CONTENDING, COMMITTING };
/* What a server must not do. `channel.ts` has the same numbers. */
enum refusal { RUNS_PROGRAM, WRITES_FILE, READS_FILE, CALLS_FUNCTION, UNKNOWN_VERSION };
/* What a server does beyond what its replies show. `channel.ts` has the same numbers. */
enum note { KEY_EXPIRED, KEY_EVICTED, SCRIPT_BEGINS, SCRIPT_WRITES };

/* Parks for as long as the controller decides that the activity takes. */
void take_time(enum activity activity);
/* Tells the controller, which ends the run. */
[[noreturn]] void refuse(enum refusal refusal, const char *what);
/* Whether the run is recorded. This must change nothing that the server does. */
extern int are_notes_wanted;
/* Tells the controller. Each word follows its size, which has 32 bits. */
void note(enum note note, const void *words, size_t size);
/* Random bits for the schedule of this process. They do not use up those that the server itself asks for. */
uint64_t draw_for_schedule(void);

int is_postgres(void);
void hook_into_postgres(void);
/* To be called when the process gets input from its client. */
void begin_request(void);
/* Whether this process sends the log to a replica, or its changes to a subscriber. */
int is_sending_log(void);
/* To be called when the process has woken such a sender. */
void woke_log_sender(void);
/* Whether a file has come with Postgres: an extension, a dictionary, a time zone. */
int is_part_of_postgres(const char *path);

#pragma GCC visibility pop
