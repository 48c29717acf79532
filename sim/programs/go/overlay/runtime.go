// Added to package runtime. WebAssembly never pre-empts a goroutine, so an input would always be handled in the same order, and a goroutine
// that polls would keep all others from running. This file lets goroutines switch wherever they synchronise. The runtime's random numbers
// come from the seed.
package runtime

const (
	// A process that synchronises this often without becoming idle sleeps for a millisecond, so that time passes and inputs arrive. That is
	// about how long the work would take natively.
	stepsUsual, sleepNs = 20_000, 1e6
	// After this many sleeps in a row, a goroutine that allocates next to nothing is taken to poll.
	sleepsOfPoller = 100
	// One that allocates may be at work. After this many, its allowance shrinks until the row ends, which saves time if it does poll.
	sleepsUsual, stepsMin = 150, 200
	// Polls are slow to simulate, and real work seldom consists of them, so each counts as this many further steps.
	stepsPerPoll = 15
	// From this many steps on, switches become rare, because they cost far more than the steps of a tight loop.
	stepsMany, rareOdds = 5_000, 256
	// A row of sleeps ends after this long without one.
	rowEndNs = 20e6
	// Of the switches before a lock, one in this many lasts long enough for further inputs to arrive. Such stalls keep their distance.
	stallOdds, stallMsMax, stallGapNs = 64, 4, 50e6
)

var switching struct {
	// Goroutines switch at one in this many points. It is drawn for each process, since some races need many switches, and others few.
	odds uint32
	// The points since the process last waited for an input.
	steps int
	// How often in a row it had to sleep.
	sleeps           int
	sleptNs, stallNs int64
	// The bytes that had ever been allocated at the last sleep.
	allocated uint64
}

func init() {
	switching.odds = 2 << (2 * cheaprandn(4))
}

// SwitchPoint may let other goroutines run.
func SwitchPoint() { switchPoint(false) }

// LockPoint is the SwitchPoint before a lock.
func LockPoint() { switchPoint(true) }

// ClockPoint comes before a program reads the clock. It lets time pass for a loop that waits for it.
func ClockPoint() {
	switching.steps += stepsPerPoll
	countStep()
}

// waitPoint is the SwitchPoint before a goroutine waits for something, or merely polls it.
func waitPoint(mayBlock bool) {
	if !mayBlock {
		switching.steps += stepsPerPoll
	}
	switchPoint(false)
}

// Gosched calls this, and the runtime also uses Gosched in places where maySwitch is false.
//
//go:yeswritebarrierrec
func switchPoint(mayStall bool) {
	countStep()
	odds := switching.odds
	if switching.steps > stepsMany {
		odds = rareOdds
	}
	if switching.odds == 0 || cheaprand()&(odds-1) != 0 || !maySwitch() {
		return
	}
	switch {
	case mayStall && cheaprandn(stallOdds) == 0 && nanotime() > switching.stallNs+stallGapNs:
		switching.stallNs = nanotime()
		timeSleep(int64(1+cheaprandn(stallMsMax)) * 1e6)
	default:
		mcall(gosched_m)
	}
}

// countStep holds back a goroutine that keeps its process busy.
func countStep() {
	switching.steps++
	isBusy := switching.steps > stepsMin && switching.steps*max(1, switching.sleeps-sleepsUsual) > stepsUsual
	if !isBusy && !mayBePolling() || !maySwitch() {
		return
	}
	if here := currentSite(); polling.sites[here] {
		awaitNews()
	} else if isBusy {
		rest(here)
	}
}

func rest(here site) {
	now, allocated := nanotime(), gcController.totalAlloc.Load()
	if switching.sleeps > 0 && now-switching.sleptNs > rowEndNs {
		switching.sleeps = 0
		return
	}
	isIdling := switching.steps > stepsUsual && allocated-switching.allocated < stepsUsual
	if isIdling && switching.sleeps > sleepsOfPoller {
		notePolling(here)
	} else if switching.sleeps == sleepsUsual {
		reportBusyLoop()
	}
	switching.steps, switching.sleeps, switching.sleptNs, switching.allocated = 0, switching.sleeps+1, now, allocated
	timeSleep(sleepNs)
}

// maySwitch is false inside the runtime, and in a callback from JavaScript, which must return before anything else can arrive.
// It is also false until package syscall/js has been initialised, because no timer could wake the process before that.
func maySwitch() bool {
	gp := getg()
	isInCallback := len(events) > 0 && !events[len(events)-1].returned
	return eventHandler != nil && gp == gp.m.curg && gp.m.locks == 0 && gp.m.mallocing == 0 && gp.m.preemptoff == "" && !isInCallback
}

// DeliverSignal passes a signal on to package os/signal.
func DeliverSignal(number uint32) { sigsend(number) }

//go:wasmimport skerry handleSignal
func handleSignal(number uint32, isHandled uint32)

func sigenable(number uint32)  { handleSignal(number, 1) }
func sigignore(number uint32)  { handleSignal(number, 1) }
func sigdisable(number uint32) { handleSignal(number, 0) }
