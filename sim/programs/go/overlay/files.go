// Added to package syscall. It completes the file calls of Go's port, which have been renamed to portOpen and so on.
package syscall

import "unsafe"

const (
	O_DSYNC                                       = O_SYNC
	O_NONBLOCK, O_NOFOLLOW, O_NOATIME, O_DIRECT   = 0, 0, 0, 0
	LOCK_SH, LOCK_EX, LOCK_NB, LOCK_UN            = 1, 2, 4, 8
	PROT_READ, PROT_WRITE                         = 1, 2
	MAP_SHARED, MAP_PRIVATE, MAP_POPULATE         = 1, 2, 0x8000
	MAP_ANON, MAP_ANONYMOUS                       = 0x20, 0x20
	MADV_NORMAL, MADV_RANDOM                      = 0, 1
	MADV_SEQUENTIAL, MADV_WILLNEED, MADV_DONTNEED = 2, 3, 4
)

type openFile struct {
	mode int
	// Whether the last write was an append, which has moved the position to the end.
	isAtEnd bool
}

var openFiles = map[int]openFile{}

//go:wasmimport skerry print
//go:noescape
func hostPrint(fd int32, text unsafe.Pointer, length int32)

func Open(path string, mode int, permissions uint32) (int, error) {
	fd, err := portOpen(path, mode&^O_SYNC, permissions)
	if err == nil {
		openFiles[fd] = openFile{mode: mode}
	}
	return fd, err
}

// Write takes no time for standard output and standard error, so that logging does not change a run.
func Write(fd int, p []byte) (int, error) {
	if fd == Stdout || fd == Stderr {
		hostPrint(int32(fd), unsafe.Pointer(unsafe.SliceData(p)), int32(len(p)))
		return len(p), nil
	}
	file, err := fdToFile(fd)
	if err != nil {
		return 0, err
	}
	offset := file.pos
	if mode := openFiles[fd].mode; mode&O_APPEND != 0 {
		file.seeked, offset, openFiles[fd] = false, atEnd, openFile{mode, true}
	}
	if file.seeked {
		// This calls Pwrite.
		return portWrite(fd, p)
	}
	n, err := portWrite(fd, p)
	return n, afterWrite(fd, p[:n], offset, err)
}

func Pwrite(fd int, p []byte, offset int64) (int, error) {
	n, err := portPwrite(fd, p, offset)
	return n, afterWrite(fd, p[:n], offset, err)
}

func Seek(fd int, offset int64, whence int) (int64, error) {
	const fromHere, fromEnd = 1, 2
	file := openFiles[fd]
	if file.isAtEnd && whence == fromHere {
		whence = fromEnd
	}
	openFiles[fd] = openFile{mode: file.mode}
	return portSeek(fd, offset, whence)
}

// atEnd stands for the offset of an append.
const atEnd = -1

func afterWrite(fd int, written []byte, offset int64, err error) error {
	updateMappings(fd, written, offset)
	if err == nil && openFiles[fd].mode&O_SYNC != 0 {
		return Fsync(fd)
	}
	return err
}

func Fdatasync(fd int) error { return Fsync(fd) }

// Statfs_t describes a file system.
type Statfs_t struct {
	Type, Bsize, Frsize                 int64
	Blocks, Bfree, Bavail, Files, Ffree uint64
}

// A disk always looks empty, with room for 64 GB. A fault that fills it only makes writes fail.
var emptyDisk = Statfs_t{Bsize: 4096, Frsize: 4096, Blocks: 1 << 24, Bfree: 1 << 24, Bavail: 1 << 24, Files: 1 << 20, Ffree: 1 << 20}

func Statfs(path string, disk *Statfs_t) error { *disk = emptyDisk; return Stat(path, &Stat_t{}) }
func Fstatfs(fd int, disk *Statfs_t) error     { *disk = emptyDisk; return Fstat(fd, &Stat_t{}) }

// Fallocate reserves nothing, but makes a file longer unless it is told to keep its size. Like some file systems, it has no other modes.
func Fallocate(fd int, mode uint32, offset, length int64) error {
	const keepSize = 1
	var stat Stat_t
	if mode&^keepSize != 0 {
		return EOPNOTSUPP
	} else if err := Fstat(fd, &stat); err != nil || mode == keepSize || stat.Size >= offset+length {
		return err
	}
	return Ftruncate(fd, offset+length)
}

// SyncFileRange does nothing. On Linux, it does not make data durable either.
func SyncFileRange(fd int, offset, length int64, flags int) error { return nil }

type Flock_t struct {
	Type, Whence int16
	Start, Len   int64
	Pid          int32
}

type fileLock struct {
	inode       uint64
	isExclusive bool
}

var (
	// By file descriptor. Two of them exclude each other even within a process.
	fileLocks = map[int]fileLock{}
	// Is closed and replaced whenever a lock is released.
	lockReleased = make(chan struct{})
)

func Flock(fd, how int) error {
	var stat Stat_t
	if err := Fstat(fd, &stat); err != nil {
		return err
	}
	unlockFile(fd)
	for wanted := (fileLock{stat.Ino, how&LOCK_EX != 0}); how&LOCK_UN == 0; <-lockReleased {
		isFree := true
		for _, held := range fileLocks {
			isFree = isFree && (held.inode != wanted.inode || !held.isExclusive && !wanted.isExclusive)
		}
		if isFree {
			fileLocks[fd] = wanted
			break
		} else if how&LOCK_NB != 0 {
			return EWOULDBLOCK
		}
	}
	return nil
}

func unlockFile(fd int) {
	if _, isHeld := fileLocks[fd]; isHeld {
		delete(fileLocks, fd)
		close(lockReleased)
		lockReleased = make(chan struct{})
	}
}

func Close(fd int) error {
	unlockFile(fd)
	return portClose(fd)
}

// These locks belong to a process, and a machine runs one at a time.
func FcntlFlock(uintptr, int, *Flock_t) error { return nil }

func Madvise(mapped []byte, advice int) error { return nil }
func Mlock(mapped []byte) error               { return nil }
func Munlock(mapped []byte) error             { return nil }

// A mapping is a copy of a file that follows all writes to it.
type mapping struct {
	inode  uint64
	offset int64
	copy   []byte
	// What the program has asked for. etcd maps 10 GB, but nobody reads beyond the end of a file.
	length int
}

const copyBytesMax = 32 << 20

var mappings []mapping

func Mmap(fd int, offset int64, length, protection, flags int) ([]byte, error) {
	var stat Stat_t
	if length <= 0 {
		return nil, EINVAL
	} else if flags&MAP_ANON != 0 {
		return make([]byte, length), nil
	} else if protection&PROT_WRITE != 0 {
		return nil, Missing("a writable syscall.Mmap")
	} else if err := Fstat(fd, &stat); err != nil {
		return nil, err
	}
	mapped := mapping{stat.Ino, offset, make([]byte, min(length, copyBytesMax)), length}
	used := max(0, min(stat.Size-offset, int64(length)))
	if used > copyBytesMax {
		refuseLargeMapping()
		return nil, ENOMEM
	} else if _, err := Pread(fd, mapped.copy[:used], offset); err != nil {
		return nil, err
	}
	mappings = append(mappings, mapped)
	return unsafe.Slice(&mapped.copy[0], length), nil
}

func refuseLargeMapping() { host.Call("refuse", "more than 32 MB of a file in syscall.Mmap") }

func Ftruncate(fd int, length int64) error {
	var before Stat_t
	if len(mappings) > 0 {
		Fstat(fd, &before)
	}
	err := portFtruncate(fd, length)
	if err == nil && length < before.Size {
		updateMappings(fd, make([]byte, before.Size-length), length)
	}
	return err
}

func Munmap(mapped []byte) error {
	for at, each := range mappings {
		if &each.copy[0] == unsafe.SliceData(mapped) {
			mappings = append(mappings[:at:at], mappings[at+1:]...)
			break
		}
	}
	return nil
}

func updateMappings(fd int, written []byte, offset int64) {
	if len(mappings) == 0 {
		return
	}
	stat := jsFS.Call("fstatSync", fd)
	if offset == atEnd {
		offset = int64(stat.Get("size").Int() - len(written))
	}
	for _, mapped := range mappings {
		start := int(offset - mapped.offset)
		end := min(start+len(written), mapped.length)
		if mapped.inode != uint64(stat.Get("ino").Int()) || end <= max(0, start) {
			continue
		} else if end > len(mapped.copy) {
			refuseLargeMapping()
		} else {
			copy(mapped.copy[max(0, start):end], written[max(0, -start):])
		}
	}
}
