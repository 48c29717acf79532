#include "show.h"
#include <dirent.h>

static struct stat status;

static void list(const char *path) {
  struct dirent **entries;
  int count = SHOW(scandir(path, &entries, NULL, alphasort));
  for (int index = 0; index < count && index < 10; index++) puts(entries[index]->d_name);
}

static void links(void) {
  SHOW(mkdir("a", 0777) + mkdir("a/b/", 0700) + close(creat("a/file", 0666)));
  SHOW(mkdir("a/file/c", 0777));
  SHOW(mkdir("none/c", 0777));
  SHOW(symlink("a/file", "soft") + symlink("loop", "loop") + symlink("new", "dangling") + symlink("a", "to-a"));
  SHOW(link("a/file", "hard") + stat("soft", &status) + status.st_nlink);
  SHOW(lstat("soft", &status) + status.st_size);
  SHOW(status.st_mode);
  BYTES(readlink("soft", buffer, 3));
  SHOW(readlink("hard", buffer, 3));
  SHOW(open("loop", O_RDONLY));
  SHOW(open("soft", O_RDONLY | O_NOFOLLOW));
  SHOW(open("soft/", O_RDONLY));
  SHOW(open("dangling", O_CREAT | O_EXCL, 0666));
  SHOW(close(creat("dangling", 0666)) + access("new", F_OK));
  SHOW(link("a", "c"));
  SHOW(link("hard", "c/"));
  SHOW(symlink("hard", "c/"));
  SHOW(rmdir("to-a/"));
  SHOW(unlink("to-a/"));
  SHOW(rmdir("a/b/.."));
  int fd = open("soft", O_PATH | O_NOFOLLOW);
  BYTES(readlinkat(fd, "", buffer, 100));
  SHOW(fsync(fd));
  SHOW(lseek(fd, 0, SEEK_SET));
  list(".");
}

static void renames(void) {
  int folder = open("a", O_RDONLY | O_DIRECTORY);
  SHOW(rename("a", "a/b/c"));
  SHOW(rename("hard", "a"));
  SHOW(rename("a", "hard"));
  SHOW(rename("a/b", "a"));
  SHOW(rename("hard", "c/"));
  SHOW(rename("a/.", "c"));
  SHOW(rename("hard", "a/file") + access("hard", F_OK));
  SHOW(renameat2(AT_FDCWD, "new", folder, "file", RENAME_NOREPLACE));
  SHOW(rename("a", "moved") + faccessat(folder, "file", F_OK, 0) + fsync(folder));
  SHOW(rmdir("moved"));
  SHOW(unlink("moved"));
  SHOW(read(folder, buffer, 1));
  SHOW(chdir("moved/b") + rename("../../moved", "../../again"));
  SHOW(access("../file", F_OK));
  puts(strstr(getcwd(buffer, 4096), "/again") ?: "elsewhere");
  SHOW(rmdir("../b"));
  SHOW(creat("orphan", 0666));
  SHOW(syscall(SYS_getcwd, buffer, 4096));
  SHOW(fchdir(folder) + chdir(".."));
}

static void attributes(void) {
  struct statx extended;
  SHOW(chmod("hard", 0640) + access("hard", R_OK | W_OK));
  SHOW(access("hard", X_OK));
  SHOW(utimensat(AT_FDCWD, "hard", (struct timespec[]){{5, 0}, {1700000000, 123456000}}, 0));
  SHOW(utimensat(AT_FDCWD, "hard", (struct timespec[]){{7, 0}, {0, UTIME_OMIT}}, 0));
  SHOW(utimensat(AT_FDCWD, "hard", (struct timespec[]){{7, -1}, {0, 0}}, 0));
  SHOW(statx(AT_FDCWD, "hard", 0, STATX_BASIC_STATS, &extended));
  printf("%o %d %lld %lld.%d\n", extended.stx_mode, extended.stx_nlink, extended.stx_atime.tv_sec, extended.stx_mtime.tv_sec,
         extended.stx_mtime.tv_nsec);
  SHOW(close(open("hard", O_WRONLY | O_TRUNC)) + stat("hard", &status) + (status.st_mtime != 1700000000));
  SHOW(status.st_ino == extended.stx_ino);
}

static void long_listing(void) {
  mkdir("many", 0777);
  for (int index = 0; index < 150; index++) sprintf(buffer, "many/%0250d", index), close(creat(buffer, 0666));
  DIR *folder = opendir("many");
  SHOW(getdents64(dirfd(folder), buffer, 8));
  int removed = 0;
  for (struct dirent *entry; (entry = readdir(folder));) removed += unlinkat(dirfd(folder), entry->d_name, 0) == 0;
  SHOW(removed);
  list("many");
}

int main(void) {
  mkdir("empty", 0777), chdir("empty");
  links();
  renames();
  attributes();
  long_listing();
}
