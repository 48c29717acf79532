/** The part of a run in which clients prepare data and log in, one after the other. */
export class SetUp {
  isUnderWay = false;
  /** How many passwords the programs have salted during the set-up. */
  salts = 0;
}
