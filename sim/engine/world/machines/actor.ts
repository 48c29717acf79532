/** Whose code runs at the moment. The global timers, clocks and random numbers are those of that incarnation. */

export interface HasActor {
  /** The incarnation, even if it has just been killed. Undefined while the simulator or an observer runs. */
  actor: object | undefined;
}

/** Runs a task as the code of an incarnation, or of none, in the middle of whatever else is running. */
export function actingAs<T>(world: HasActor, actor: object | undefined, task: () => T): T {
  const before = world.actor;
  world.actor = actor;
  try {
    return task();
  } finally {
    world.actor = before;
  }
}
