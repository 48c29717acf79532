// Added to golang.org/x/sys/unix, which has nothing for WebAssembly. It offers what skerry has added to package syscall.
package unix

import "syscall"

type (
	Errno    = syscall.Errno
	Signal   = syscall.Signal
	Flock_t  = syscall.Flock_t
	Stat_t   = syscall.Stat_t
	Rlimit   = syscall.Rlimit
	Rusage   = syscall.Rusage
	Statfs_t = syscall.Statfs_t
)

const (
	EACCES, EAGAIN, EEXIST, EINTR    = syscall.EACCES, syscall.EAGAIN, syscall.EEXIST, syscall.EINTR
	EINVAL, ENOENT, ENOSPC, ENOSYS   = syscall.EINVAL, syscall.ENOENT, syscall.ENOSPC, syscall.ENOSYS
	ENOTSUP, EOPNOTSUPP, EPERM       = syscall.ENOTSUP, syscall.EOPNOTSUPP, syscall.EPERM
	EPIPE, EWOULDBLOCK, EADDRINUSE   = syscall.EPIPE, syscall.EWOULDBLOCK, syscall.EADDRINUSE
	ECONNREFUSED, ECONNRESET         = syscall.ECONNREFUSED, syscall.ECONNRESET
	SIGHUP, SIGINT, SIGQUIT, SIGKILL = syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGKILL
	SIGTERM, SIGUSR1, SIGUSR2        = syscall.SIGTERM, syscall.SIGUSR1, syscall.SIGUSR2
	SIGPIPE                          = syscall.SIGPIPE

	O_RDONLY, O_WRONLY, O_RDWR, O_CREAT = syscall.O_RDONLY, syscall.O_WRONLY, syscall.O_RDWR, syscall.O_CREAT
	O_SYNC, O_DSYNC, O_CLOEXEC          = syscall.O_SYNC, syscall.O_DSYNC, syscall.O_CLOEXEC
	LOCK_SH, LOCK_EX, LOCK_NB, LOCK_UN  = syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_NB, syscall.LOCK_UN
	F_SETLK, F_SETLKW                   = syscall.F_SETLK, syscall.F_SETLKW
	F_RDLCK, F_WRLCK, F_UNLCK           = syscall.F_RDLCK, syscall.F_WRLCK, syscall.F_UNLCK

	PROT_READ, PROT_WRITE                 = syscall.PROT_READ, syscall.PROT_WRITE
	MAP_SHARED, MAP_PRIVATE, MAP_POPULATE = syscall.MAP_SHARED, syscall.MAP_PRIVATE, syscall.MAP_POPULATE
	MAP_ANON, MAP_ANONYMOUS               = syscall.MAP_ANON, syscall.MAP_ANONYMOUS
	MADV_NORMAL, MADV_RANDOM              = syscall.MADV_NORMAL, syscall.MADV_RANDOM
	MADV_SEQUENTIAL, MADV_WILLNEED        = syscall.MADV_SEQUENTIAL, syscall.MADV_WILLNEED
	MADV_DONTNEED                         = syscall.MADV_DONTNEED
	MS_ASYNC, MS_INVALIDATE, MS_SYNC      = 1, 2, 4
	SYS_MUNMAP, SYS_MREMAP                = 11, 25

	FADV_RANDOM, FADV_SEQUENTIAL, FADV_WILLNEED, FADV_DONTNEED = 1, 2, 3, 4
	FALLOC_FL_KEEP_SIZE, SYS_READAHEAD                         = 1, syscall.SYS_READAHEAD

	SOL_SOCKET, SO_REUSEADDR, SO_REUSEPORT = syscall.SOL_SOCKET, syscall.SO_REUSEADDR, syscall.SO_REUSEPORT
	SO_KEEPALIVE, SO_BROADCAST             = syscall.SO_KEEPALIVE, syscall.SO_BROADCAST
	RLIMIT_NOFILE, RUSAGE_SELF             = syscall.RLIMIT_NOFILE, syscall.RUSAGE_SELF
)

var (
	Open, Close, Fstat, Stat         = syscall.Open, syscall.Close, syscall.Fstat, syscall.Stat
	Fsync, Fdatasync, Ftruncate      = syscall.Fsync, syscall.Fdatasync, syscall.Ftruncate
	Flock, FcntlFlock, Umask         = syscall.Flock, syscall.FcntlFlock, syscall.Umask
	Mmap, Munmap, Madvise            = syscall.Mmap, syscall.Munmap, syscall.Madvise
	Mlock, Munlock, SetsockoptInt    = syscall.Mlock, syscall.Munlock, syscall.SetsockoptInt
	Getrlimit, Setrlimit, Getrusage  = syscall.Getrlimit, syscall.Setrlimit, syscall.Getrusage
	Getpid, Getpagesize, Kill        = syscall.Getpid, syscall.Getpagesize, syscall.Kill
	Statfs, Fstatfs, Fallocate       = syscall.Statfs, syscall.Fstatfs, syscall.Fallocate
	SyncFileRange, Syscall, Syscall6 = syscall.SyncFileRange, syscall.Syscall, syscall.Syscall6
)

// Msync has nothing to do, because no mapping of a file is writable.
func Msync([]byte, int) error { return nil }

// Fadvise only gives hints about caching.
func Fadvise(fd int, offset, length int64, advice int) error { return nil }
