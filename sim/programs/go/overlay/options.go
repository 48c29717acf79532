// Takes the place of net/sockopt_fake.go and net/tcpsockopt_stub.go. Sizes of buffers and the spacing of probes are those of the machine.
package net

import "time"

func setNoDelay(fd *netFD, isOn bool) error   { return fd.control("setNoDelay", isOn) }
func setKeepAlive(fd *netFD, isOn bool) error { return fd.control("setKeepAlive", isOn) }
func setLinger(fd *netFD, seconds int) error  { return fd.control("resetOnClose", seconds == 0) }

func setKeepAliveIdle(fd *netFD, idle time.Duration) error {
	if idle <= 0 {
		return nil
	}
	return fd.control("setKeepAlive", true, idle.Milliseconds())
}

func setKeepAliveInterval(*netFD, time.Duration) error { return nil }
func setKeepAliveCount(*netFD, int) error              { return nil }
func setReadBuffer(*netFD, int) error                  { return nil }
func setWriteBuffer(*netFD, int) error                 { return nil }
