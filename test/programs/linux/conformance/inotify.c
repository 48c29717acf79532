#include "show.h"
#include <sys/inotify.h>

enum { CHANGES = IN_ALL_EVENTS & ~(IN_ACCESS | IN_OPEN | IN_CLOSE_NOWRITE) };
static int inotify;

static void show_events(void) {
  long count = SHOW(read(inotify, buffer, sizeof buffer));
  for (struct inotify_event *event = (void *)buffer; (char *)event < buffer + count; event = (void *)(event->name + event->len))
    printf("watch %d, mask %x, has a cookie %d, %s\n", event->wd, event->mask, event->cookie != 0, event->len ? event->name : "itself");
}

int main(void) {
  inotify = inotify_init1(IN_NONBLOCK);
  SHOW(inotify_add_watch(inotify, "folder", CHANGES));
  mkdir("folder", 0777);
  SHOW(inotify_add_watch(inotify, "folder", CHANGES));
  show_events();
  int fd = creat("folder/file", 0666);
  write(fd, "a", 1), write(fd, "b", 1), close(fd);
  SHOW(ready(inotify));
  SHOW(read(inotify, buffer, 16));
  show_events();
  SHOW(inotify_add_watch(inotify, "folder/file", CHANGES | IN_ONLYDIR));
  SHOW(inotify_add_watch(inotify, "folder/file", CHANGES));
  chmod("folder/file", 0600), rename("folder/file", "folder/moved"), mkdir("folder/inner", 0777), rmdir("folder/inner");
  show_events();
  close(creat("new", 0666)), rename("new", "folder/moved");
  show_events();
  SHOW(inotify_add_watch(inotify, "folder", IN_DELETE | IN_ONESHOT));
  unlink("folder/moved"), rmdir("folder");
  show_events();
  SHOW(inotify_rm_watch(inotify, inotify_add_watch(inotify, ".", IN_CREATE)));
  SHOW(inotify_rm_watch(inotify, 1));
  show_events();
}
