/** The constants of Linux that several kinds of system calls share. */

export const [O_RDONLY, O_WRONLY, O_RDWR, O_ACCMODE] = [0, 1, 2, 3];
export const [O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_NONBLOCK] = [0o100, 0o200, 0o1000, 0o2000, 0o4000];
export const [O_DSYNC, O_DIRECTORY, O_NOFOLLOW, O_CLOEXEC] = [0o10000, 0o200000, 0o400000, 0o2000000];
export const O_PATH = 0o10000000;
/** What the calls that create a descriptor accept, each under names of its own. */
export const descriptorFlags = O_CLOEXEC | O_NONBLOCK;

export const [S_IFMT, S_IFSOCK, S_IFLNK, S_IFREG] = [0o170000, 0o140000, 0o120000, 0o100000];
export const [S_IFDIR, S_IFCHR, S_IFIFO] = [0o40000, 0o20000, 0o10000];

/** `epoll` has the same bits. */
export const [POLLIN, POLLOUT, POLLERR, POLLHUP, POLLRDHUP] = [1, 4, 8, 0x10, 0x2000];

const [POLLRDNORM, POLLWRNORM] = [0x40, 0x100];
export const withSynonyms = (events: number): number =>
  events | (events & POLLIN ? POLLRDNORM : 0) | (events & POLLOUT ? POLLWRNORM : 0);

export const [PROT_READ, PROT_WRITE, PROT_EXEC] = [1, 2, 4];
export const [MAP_SHARED, MAP_PRIVATE, MAP_FIXED, MAP_ANONYMOUS] = [1, 2, 0x10, 0x20];

/** The user and the group of every process. Some servers refuse to run as root. */
export const userId = 1000;

export const O_DIRECT = 0o40000;
