// Added to package syscall: signals, and the names that libraries expect on Unix. The numbers are those of Linux.
package syscall

import (
	"runtime"
	"syscall/js"
)

const (
	SIGHUP, SIGINT, SIGQUIT, SIGILL, SIGTRAP, SIGABRT    Signal = 1, 2, 3, 4, 5, 6
	SIGBUS, SIGFPE, SIGKILL, SIGUSR1, SIGSEGV, SIGUSR2   Signal = 7, 8, 9, 10, 11, 12
	SIGPIPE, SIGALRM, SIGTERM, SIGCHLD, SIGCONT, SIGSTOP Signal = 13, 14, 15, 17, 18, 19
	SIGTSTP, SIGTTIN, SIGTTOU, SIGURG, SIGWINCH          Signal = 20, 21, 22, 23, 28
)

var signals = [...]string{
	SIGHUP: "hangup", SIGINT: "interrupt", SIGQUIT: "quit", SIGABRT: "aborted", SIGKILL: "killed", SIGPIPE: "broken pipe",
	SIGUSR1: "user defined signal 1", SIGUSR2: "user defined signal 2", SIGALRM: "alarm clock", SIGTERM: "terminated",
}

var host = js.Global().Get("system")

func init() {
	host.Set("deliverSignal", js.FuncOf(func(_ js.Value, args []js.Value) any {
		runtime.DeliverSignal(uint32(args[0].Int()))
		return nil
	}))
}

// Missing tells skerry that the program has used something that is not simulated, so that a failure which follows is not blamed on it.
func Missing(name string) Errno {
	stack := make([]byte, 8192)
	host.Call("missing", name, string(stack[:runtime.Stack(stack, false)]))
	return ENOSYS
}

// ErrnoNamed returns the error for a code of Node, such as "ECONNRESET".
func ErrnoNamed(code string) Errno {
	if errno, ok := errnoByCode[code]; ok {
		return errno
	}
	return EIO
}

func Sysctl(key string) (string, error) {
	if key == "kern.hostname" {
		return host.Get("hostname").String(), nil
	}
	return "", Missing("syscall.Sysctl")
}

func Kill(pid int, signal Signal) error {
	if pid != Getpid() {
		return ESRCH
	}
	host.Call("raise", int(signal))
	return nil
}

const SYS_MADVISE, SYS_FLOCK, SYS_FSYNC, SYS_FDATASYNC, SYS_READAHEAD = 28, 73, 74, 75, 187

func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {
	switch trap {
	case SYS_MADVISE, SYS_FLOCK, SYS_READAHEAD:
	case SYS_FSYNC, SYS_FDATASYNC:
		err, _ = Fsync(int(a1)).(Errno)
	default:
		err = Missing("syscall.Syscall")
	}
	return 0, 0, err
}

func Syscall6(trap, a1, a2, a3, _, _, _ uintptr) (r1, r2 uintptr, err Errno) {
	return Syscall(trap, a1, a2, a3)
}

func StartProcess(string, []string, *ProcAttr) (int, uintptr, error) { return 0, 0, Missing("os/exec") }
func Exec(string, []string, []string) error                          { return Missing("syscall.Exec") }
func Pipe([]int) error                                               { return Missing("syscall.Pipe") }
func Dup(int) (int, error)                                           { return 0, Missing("syscall.Dup") }
func Dup2(int, int) error                                            { return Missing("syscall.Dup2") }

type Rlimit struct{ Cur, Max uint64 }

const RLIMIT_NOFILE, RUSAGE_SELF = 7, 0

func Getrlimit(_ int, limit *Rlimit) error { *limit = Rlimit{1 << 20, 1 << 20}; return nil }
func Setrlimit(int, *Rlimit) error         { return nil }
func Getrusage(int, *Rusage) error         { return nil }

const (
	SOL_SOCKET, SO_REUSEADDR, SO_BROADCAST, SO_SNDBUF, SO_RCVBUF, SO_KEEPALIVE, SO_REUSEPORT = 1, 2, 6, 7, 8, 9, 15
	TCP_NODELAY, MSG_PEEK, MSG_DONTROUTE                                                     = 1, 2, 4
)

// Options that programs set on raw sockets only tune them.
func SetsockoptInt(fd, level, option, value int) error { return nil }
func UnixRights(...int) []byte                         { return nil }
