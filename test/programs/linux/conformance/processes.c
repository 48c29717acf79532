#include "show.h"
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/resource.h>

static int ends[2];

static void executing(char *self) {
  char *arguments[] = {"renamed", "", "two words", NULL}, *environment[] = {"KEY=value", NULL};
  pid_t child = vfork();
  if (child == 0) buffer[0] = 5, _exit(3);
  SHOW(ending_of(child) + buffer[0]);
  dup2(1, 20), dup3(1, 21, O_CLOEXEC);
  CHILD(signal(SIGUSR1, SIG_IGN); signal(SIGUSR2, exit); execve("/proc/self/exe", arguments, environment));
  CHILD(fexecve(open(self, O_RDONLY | O_CLOEXEC), arguments, environment); _exit(errno));
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions), posix_spawn_file_actions_addclose(&actions, 20);
  SHOW(posix_spawn(&child, self, &actions, NULL, arguments, environment) ?: ending_of(child));
  SHOW(posix_spawn(&child, "missing", NULL, NULL, arguments, environment));
  int fd = creat("script", 0644);
  dprintf(fd, "#!/bin/sh -e\necho \"$0 $2\"; false; echo unreached\n"), close(fd);
  SHOW(execv("script", arguments));
  chmod("script", 0755);
  CHILD(execv("./script", arguments));
  fd = creat("garbage", 0755);
  dprintf(fd, "\177ELF"), close(fd);
  SHOW(execv("garbage", arguments));
  memset(buffer, 'x', 200000);
  SHOW(execl(self, buffer, "long", NULL));
  SHOW(system("echo piped | { read word; echo $word; exit 2; }"));
}

static void waiting(void) {
  siginfo_t info;
  SHOW(wait(NULL));
  pid_t child = START(pause());
  SHOW(waitpid(child, NULL, WNOHANG));
  SHOW(waitid(P_PID, child, &info, WNOHANG));
  SHOW(waitpid(child, NULL, 0x100));
  kill(child, SIGTERM);
  SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
  printf("code %d, status %d\n", info.si_code, info.si_status);
  SHOW(kill(child, 0) + ending_of(child));
  SHOW(kill(child, 0));
  CHILD(signal(SIGCHLD, SIG_IGN); START(usleep(1000)); SHOW(wait(NULL)));
}

static void groups(void) {
  pid_t leader = START(pause()), member = START(pause());
  SHOW(setpgid(member, leader));
  SHOW(setpgid(leader, 0) + setpgid(member, leader) + (getpgid(member) == leader));
  SHOW(setpgid(leader, -1));
  SHOW(kill(-leader, SIGTERM));
  for (int round = 0; round < 3; round++) SHOW(waitpid(-leader, NULL, 0) > 0);
  CHILD(SHOW(setsid() == getpid()); SHOW(setsid()); SHOW(setpgid(0, 0)); SHOW(setpgid(getppid(), 0)));
  pipe(ends);
  CHILD(START(prctl(PR_SET_PDEATHSIG, SIGKILL); write(ends[1], "", 1); pause()); read(ends[0], buffer, 1));
  close(ends[1]);
  SHOW(read(ends[0], buffer, 1));

  struct rlimit limit;
  pid_t child = START(pause());
  SHOW(prlimit(child, RLIMIT_NOFILE, &(struct rlimit){50, 50}, NULL) + getrlimit(RLIMIT_NOFILE, &limit) + (limit.rlim_cur == 50));
  kill(child, SIGKILL);
}

int main(int count, char **arguments) {
  if (count > 1) {
    printf("%s [%s] [%s] %s\n", arguments[0], arguments[1], arguments[2], getenv("KEY"));
    printf("%d %d %ld %ld\n", fcntl(20, F_GETFD), fcntl(21, F_GETFD), (long)signal(SIGUSR1, SIG_DFL), (long)signal(SIGUSR2, SIG_DFL));
    return 6;
  }
  executing(realpath("/proc/self/exe", NULL));
  waiting();
  groups();
}
