#include "show.h"
#include <sys/shm.h>

static void describe(int id) {
  struct shmid_ds status;
  if (SHOW(shmctl(id, IPC_STAT, &status)) < 0) return;
  printf("%zu bytes, mode %o, %lu attached, private %d, ours %d %d, times %d %d\n", status.shm_segsz, status.shm_perm.mode, status.shm_nattch,
         status.shm_perm.__key == IPC_PRIVATE, status.shm_cpid == getpid(), status.shm_perm.uid == getuid(), status.shm_atime > 0,
         status.shm_ctime > 0);
}

int main(int count, char **arguments) {
  if (count > 1) return describe(atoi(arguments[1])), 0;
  key_t key = 0x5c000000 + getpid();
  SHOW(shmget(key, 100, 0600));
  SHOW(shmget(key, 0, IPC_CREAT | 0600));
  int id = shmget(key, 5000, IPC_CREAT | IPC_EXCL | 0600);
  SHOW(shmget(key, 5000, IPC_CREAT | IPC_EXCL | 0600));
  SHOW(shmget(key, 5001, 0));
  SHOW(shmget(key, 0, 0) == id);
  describe(id);

  char *first = shmat(id, NULL, 0), *second = shmat(id, NULL, SHM_RDONLY);
  strcpy(first + 8000, "shared");
  puts(second + 8000);
  describe(id);
  CHILD(second[0] = 1);
  CHILD(describe(id); strcpy(shmat(shmget(key, 0, 0), NULL, 0), "from a child"));
  puts(first);
  sprintf(buffer, "%d", id);
  CHILD(execl("/proc/self/exe", "again", buffer, NULL));

  SHOW(shmat(id, first, 0));
  SHOW(shmat(id, first + 1, 0));
  SHOW(shmat(id, NULL, SHM_REMAP));
  SHOW(shmdt(second + 4096));
  SHOW(shmdt(buffer));
  SHOW(shmdt(second));
  SHOW(shmdt(second));
  CHILD(printf("%d\n", second[0]));
  SHOW(shmat(id, second + 1, SHM_RND) == second);
  SHOW(shmdt(second));

  struct shmid_ds status;
  shmctl(id, IPC_STAT, &status);
  status.shm_perm.mode = 0640;
  SHOW(shmctl(id, IPC_SET, &status));
  SHOW(shmctl(id, 99, &status));
  SHOW(shmctl(id, IPC_STAT, NULL));

  // A removed segment loses its key at once, and lasts for as long as it is attached.
  SHOW(shmctl(id, IPC_RMID, NULL));
  SHOW(shmget(key, 0, 0));
  describe(id);
  puts(first);
  SHOW(shmdt(first));
  describe(id);
  SHOW(shmat(id, NULL, 0));

  int one = shmget(IPC_PRIVATE, 1, 0600), other = shmget(IPC_PRIVATE, 1, 0600);
  SHOW(one != other);
  SHOW(shmctl(one, IPC_RMID, NULL) + shmctl(other, IPC_RMID, NULL));
}
