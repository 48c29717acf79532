/** The part of a run in which clients prepare data and log in, one after the other. */
export class SetUp {
  /** Stays false in a run without a set-up, such as that of a migration. */
  isOver = false;
  /** How many passwords the programs have salted during the set-up. */
  salts = 0;
  #isUnderWay = false;

  get isUnderWay(): boolean {
    return this.#isUnderWay;
  }

  set isUnderWay(value: boolean) {
    this.#isUnderWay = value;
    this.isOver = !value;
  }
}
