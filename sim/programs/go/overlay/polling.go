// Added to package runtime. A goroutine that polls in a loop would natively use up a core, and notice each change at once. Here it only
// gets a few turns of its loop whenever the other goroutines have handled an input, and at a fixed interval, in case it watches the clock.
package runtime

import "unsafe"

const (
	// The steps that pollers may take in each round. After that, one point in siteOdds is looked up, which is slow.
	stepsPerRound, siteOdds = 32, 4
	// One poller may leave work for another, so each input is followed by several rounds.
	roundsPerInput = 2
	pollIntervalNs = 10e6
)

// A site is the top of the stack at a point where goroutines synchronise. It tells a loop from other callers of the same functions.
type site [8]uintptr

var polling struct {
	sites      map[site]bool
	waiting    []*g
	roundsLeft int
}

func currentSite() (here site) {
	const ownFrames = 2
	callers(ownFrames, here[:])
	return here
}

//go:wasmimport skerry polls
//go:noescape
func hostPolls(stack unsafe.Pointer, length int32)

func reportBusyLoop() {
	stack := make([]byte, 8192)
	hostPolls(unsafe.Pointer(&stack[0]), int32(Stack(stack, false)))
}

func notePolling(here site) {
	if polling.sites == nil {
		polling.sites = map[site]bool{}
	}
	polling.sites[here] = true
	// A poller that takes a lock in every turn must let others have it within a round.
	switching.odds = 2
	reportBusyLoop()
}

func mayBePolling() bool {
	return polling.sites != nil && switching.steps > stepsPerRound && cheaprandn(siteOdds) == 0
}

func awaitNews() {
	polling.waiting = append(polling.waiting, getg())
	// Another poller may not have had its turns yet.
	switching.steps = 0
	gopark(nil, nil, waitReasonSleep, traceBlockSleep, 1)
}

// inputArrived is called for each callback and each timer.
func inputArrived() { switching.steps, polling.roundsLeft = 0, roundsPerInput }

// wakePollers is called when no goroutine can run. It reports whether one can now.
func wakePollers() bool {
	if len(polling.waiting) == 0 || polling.roundsLeft == 0 {
		return false
	}
	for _, poller := range polling.waiting {
		ready(poller, 0, false)
	}
	switching.steps, polling.waiting, polling.roundsLeft = 0, polling.waiting[:0], polling.roundsLeft-1
	return true
}

// withNextPoll takes the time and that of the next timer, which is 0 if there is none. It returns the time and when to wake up.
func withNextPoll(now, timer int64) (int64, int64) {
	if len(polling.waiting) == 0 {
		return now, timer
	}
	now = nanotime()
	if poll := now - now%pollIntervalNs + pollIntervalNs; timer == 0 || poll < timer {
		return now, poll
	}
	return now, max(timer, now+1)
}
