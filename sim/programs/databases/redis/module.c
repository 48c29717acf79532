/*
 * The part of the preloaded library that knows Redis and Valkey. They load it once more, as a module ("Modules API reference"), and it
 * needs none of their headers. It reports what no reply shows: keys that expire or are evicted, and the commands with which scripts write.
 *
 * It is loaded and subscribed in every run, and never allocates the server's memory. So a server behaves the same whether or not anybody
 * wants its notes. A connection with MONITOR or keyspace notifications would show in INFO, CLIENT LIST and the replies to PUBLISH.
 */
#include <string.h>
#include <strings.h>

#include "../real/preload.h"

/* From redismodule.h. WRITTEN is every class of event that changes a key, and is not one of the other two. */
enum { API_VERSION = 1, IN_SCRIPT = 1 << 0, HANDLES_ASYNC_LOAD = 1 << 2 };
enum { EXPIRED = 1 << 8, EVICTED = 1 << 9, WRITTEN = 0x3f << 2 | 1 << 10 | 1 << 13 };

static int (*context_flags)(void *context);
static int (*word_count)(void *filter);
static void *(*word_at)(void *filter, int position);
static const char *(*text_of)(void *string, size_t *size);

/* The words of a note. Each follows its size. */
struct words { size_t size; char bytes[1 << 15]; };
/* Reports show less of a word than this. */
enum { WORD_BYTES_MAX = 512 };

static bool add_word(struct words *words, void *string, size_t size_max) {
  size_t size;
  const char *text = text_of(string, &size);
  uint32_t kept = size < size_max ? size : size_max;
  if (words->size + sizeof kept + kept > sizeof words->bytes) return false;
  memcpy(words->bytes + words->size, &kept, sizeof kept);
  memcpy(words->bytes + words->size + sizeof kept, text, kept);
  words->size += sizeof kept + kept;
  return true;
}

static void send_note(enum note kind, struct words *words) {
  if (words->size > 0) note(kind, words->bytes, words->size);
  words->size = 0;
}

static bool is_among(const char *name, const char *const *names) {
  while (*names && strcasecmp(name, *names)) names++;
  return *names != nullptr;
}

static const char *const running_scripts[] = {"eval", "evalsha", "fcall", "exec", nullptr};
/* These have an effect without an event for a key. */
static const char *const unannounced[] = {"publish", "spublish", "flushdb", "flushall", nullptr};

/* The command that a script is running, until it turns out to change something. */
static struct words command;

static void before_command(void *filter) {
  if (!are_notes_wanted) return;
  const char *name = text_of(word_at(filter, 0), nullptr);
  bool is_in_script = context_flags(nullptr) & IN_SCRIPT;
  command.size = 0;
  if (!is_in_script && !is_among(name, running_scripts)) return;
  for (int at = 0; at < word_count(filter) && add_word(&command, word_at(filter, at), WORD_BYTES_MAX);) at++;
  if (!is_in_script) send_note(SCRIPT_BEGINS, &command);
  else if (is_among(name, unannounced)) send_note(SCRIPT_WRITES, &command);
}

static int after_event(void *context, int class, const char *event, void *key) {
  static struct words removed;
  if (!are_notes_wanted) return 0;
  if (class & (EXPIRED | EVICTED)) {
    add_word(&removed, key, sizeof removed.bytes / 2);
    send_note(class & EXPIRED ? KEY_EXPIRED : KEY_EVICTED, &removed);
  } else if (context_flags(nullptr) & IN_SCRIPT) send_note(SCRIPT_WRITES, &command);
  return 0;
}

/* The first field of a context is the function that finds all others. */
static void *find(void *context, const char *name) {
  void *function = nullptr;
  (*(int (**)(const char *, void **))context)(name, &function);
  return function;
}

int RedisModule_OnLoad(void *context, void **arguments, int count) {
  void (*describe)(void *, const char *, int, int) = find(context, "RedisModule_SetModuleAttribs");
  void (*set_options)(void *, int) = find(context, "RedisModule_SetModuleOptions");
  void *(*filter_commands)(void *, void (*)(void *), int) = find(context, "RedisModule_RegisterCommandFilter");
  int (*subscribe)(void *, int, typeof(&after_event)) = find(context, "RedisModule_SubscribeToKeyspaceEvents");
  context_flags = find(context, "RedisModule_GetContextFlags");
  word_count = find(context, "RedisModule_CommandFilterArgsCount");
  word_at = find(context, "RedisModule_CommandFilterArgGet");
  text_of = find(context, "RedisModule_StringPtrLen");
  describe(context, "skerry", 1, API_VERSION);
  /* Otherwise a replica would ignore `repl-diskless-load swapdb`. */
  set_options(context, HANDLES_ASYNC_LOAD);
  filter_commands(context, before_command, 0);
  return subscribe(context, EXPIRED | EVICTED | WRITTEN, after_event);
}
