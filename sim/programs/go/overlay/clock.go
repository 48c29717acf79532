// Added to package time, whose functions call this one before they read the clock.
package time

import "runtime"

func clockPoint() { runtime.ClockPoint() }
