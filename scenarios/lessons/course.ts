/** A course of about an hour for readers who know nothing about distributed systems: the scenarios of this folder, in order. */
import type { Scenario } from '../../sim/index.ts';

export interface Lesson {
  /** Of the scenario in this folder. */
  readonly name: string;
  readonly question: string;
  /** What the reader has to know to guess the answer. */
  readonly background: string;
  readonly answer: string;
  /** A change with a different result. */
  readonly change: {
    readonly question: string;
    /** What to look at, if the answers of the clients do not show the difference. */
    readonly result?: string;
    /** Values for `--set`. */
    readonly set: readonly string[];
  };
  /** Something to try in the simulation on the page. */
  readonly task: string;
  /** The task is about the run with the change. */
  readonly isTaskAboutChange?: true;
}

/** Whether a lesson needs a seed with which this scenario fails. Both of its runs then use that seed. */
export const showsFailure = ({ expect, protocol }: Scenario): boolean =>
  expect.verdict === 'failed' || protocol.startsWith('zoo/');

export const course: readonly Lesson[] = [
  {
    name: 'asynchronous-failover',
    question: 'The database has confirmed a write. Can the write still be lost?',
    background:
      'Three servers keep copies of the same data. One of them, the primary, accepts all writes and sends them to the other two. To answer quickly, it confirms a write before the others have received it. Now the primary loses its connection to the other servers, confirms one more write, and crashes.',
    answer:
      'Yes. The last write was on the primary and nowhere else. When the other servers missed the primary, one of them took its place, without that write. This is called a failover, and it begins a new epoch. The client then read the old value. A write is only safe once it is on more than one server.',
    change: {
      question: 'What if the primary waited for a second copy before it confirmed a write?',
      set: ['options.mode=semi-synchronous'],
    },
    task: 'Two things went wrong: the network was partitioned, and the primary crashed. Switch them off one at a time. Which one is to blame?',
  },
  {
    name: 'split-brain',
    question: 'The network splits in two. Can both halves carry on?',
    background:
      'Server n1 is the primary. If the others hear nothing from it for 300 ms, they assume that it has crashed, and n2 becomes the primary. But n1 is running: only the network between them has failed. Each half of the network has a client that writes and reads.',
    answer:
      'They can, but then there are two primaries, and the clients read different values. This is called split brain. A server cannot tell whether another one has crashed or is just out of reach. The solution is to act only with the consent of a majority, here two of the three servers. There is never a majority on both sides, so at most one side carries on. Such a majority is called a quorum.',
    change: { question: 'What if a primary needed a majority?', set: ['protocol=raft'] },
    task: 'Make the partition shorter. How short must it be for the clients not to notice?',
  },
  {
    name: 'leaderless-quorums',
    question: 'Every read and every write involves a majority of the servers. Is that enough?',
    background:
      'This store has three copies of each value, and no primary. A write is complete when two servers have stored it. A read asks two servers and returns the newer value. So every read asks at least one server that has the last completed write. Now a write is in progress: n1 has stored the new value, but the disks of n2 and n3 are slow. Two clients read, one after the other.',
    answer:
      'No. The first reader asked n1 and n2 and got the new value. The second one asked n2 and n3, and got the old value again. With a single copy of the data, this could not happen. A store that behaves like a single copy is called linearizable.',
    change: {
      question: 'What if a read stored the new value on a majority before returning it?',
      result:
        'Then the first reader has to wait for a second copy. The second reader still gets the old value, but now it gets it before any other reader has seen the new one. Once a client has read the new value, no later read returns the old one.',
      set: ['options.writeBack=true'],
    },
    task: 'Switch off the slow disks. Does the second reader still get the old value?',
  },
  {
    name: 'cap',
    question: 'The network is split. Is an old answer better than no answer?',
    background:
      'Three servers have a copy of the same value. The network splits: client c1 reaches only n1, and client c2 reaches n2 and n3. c2 writes a new value, then both clients read. In this store, a single copy is enough for reading and writing.',
    answer:
      'That depends on the data, but you have to choose. This store always answers. c2 sees nothing unusual, while c1 gets an old value and cannot know that it is old. If the store insists on a majority, c2 still sees nothing unusual, but c1 gets an error until the network is repaired. While the network is split, a store cannot both answer every client and always be correct. This is the CAP theorem (Gilbert and Lynch 2002).',
    change: {
      question: 'What if every read and write needed a majority?',
      set: ['options.readLevel=quorum', 'options.writeLevel=quorum'],
    },
    task: 'Which behaviour would you choose for a shopping basket, and which for a bank account? Then find the options readLevel and writeLevel. Is it enough to change one of them to quorum?',
  },
  {
    name: 'only-delays',
    question: 'No server crashes and no message is lost. Will the servers always agree in the end?',
    background:
      'Three servers use Raft to agree on values. They elect a leader, and a value is decided when the leader has stored it on a majority. If the others hear nothing from the leader for a while, they elect a new one. All messages arrive, but an adversary may delay them.',
    answer:
      'No. Whenever the servers had elected a leader, the adversary held back its messages until the others gave up waiting and elected the next one. They never decided anything wrong, but they decided nothing. Fischer, Lynch and Paterson proved in 1985 that this is unavoidable: if messages can take any time and even one server may crash, no protocol can guarantee a decision. Real networks are not that malicious. As soon as the delays ended, the servers agreed.',
    change: { question: 'What if messages were not held back?', set: ['faults=[]'] },
    task: 'Make the delays shorter. How short must they be for the servers to agree?',
  },
  {
    name: 'commit-blocked',
    question: 'A transfer involves two banks. What if the computer that coordinates it crashes?',
    background:
      'Money moves from an account at p1 to one at p2. Either both accounts must change, or neither. The coordinator t1 first asks both servers whether they are ready. By saying yes, they promise to do what t1 decides. Both say yes, and t1 crashes.',
    answer:
      'Both servers have to wait. Neither knows the decision, and asking each other does not help. If one of them decided alone, the other might do the opposite. This is two-phase commit, which keeps the accounts correct but blocks while the coordinator is down. When t1 returns, it cancels the transfer, and the next one can succeed.',
    change: { question: 'What if the coordinator were back after one second?', set: ['faults.0.for=1s'] },
    task: 'The servers guarantee that they are not in doubt for more than three seconds. How long can the coordinator be down before this guarantee is violated?',
  },
  {
    name: 'order-undone',
    question: 'An order needs several services, and one of them is down. What happens to the order?',
    background:
      'A shop reserves the items, then takes the payment, then creates the order. A different service does each step. The items are reserved, but the payment service is down. Then the inventory service goes down, too, before the reservation is cancelled.',
    answer:
      'Every step has a compensation, which undoes it. A sequence of such steps is called a saga. Here the compensation failed as well. After five attempts, the order was parked and reported, so that an operator could resolve it later. A saga cannot prevent half-finished orders, but it never forgets one.',
    change: {
      question: 'What if all services were up?',
      result: 'Then the first order succeeds. The second one is refused, because it is the same order again.',
      set: ['faults=[]'],
    },
    task: 'Switch off only the crash of the inventory service. Who cancels the reservation now?',
  },
  {
    name: 'redlock-pause',
    question: 'A lock expires after a while. Can it still protect a file?',
    background:
      'Before a client writes to a shared file, it acquires a lock. The lock expires after 300 ms, in case the client crashes. Client c1 checks that it still has the lock. Just before it writes, its program freezes for more than a second, as may happen during garbage collection. Meanwhile, c2 acquires the lock and writes.',
    answer:
      'No. When c1 continued, it did not know that time had passed, and wrote to the file although the lock now belonged to c2. Checking the lock again does not help, because the client can freeze after any check. The file itself has to be protected: every holder gets a higher number, called a fencing token, and the storage rejects writes with a lower one. Redlock, the algorithm used here, has no such tokens.',
    change: {
      question: 'What if the storage rejected writes of earlier holders?',
      set: ['protocol=locks/single-node', 'nodes.node=1'],
    },
    task: 'Make the pause of c1 shorter. How short must it be to do no harm?',
  },
  {
    name: 'lease-counted-late',
    question: 'A lock lasts 300 ms. When does the time begin?',
    background:
      'A server grants a lock to c1 for 300 ms. The reply takes 150 ms to arrive, and c1 counts the 300 ms from then. A little later, c2 asks for the same lock.',
    answer:
      'For the client, it has to begin before the request is sent. The server started to count when it granted the lock. For c1, the lock began and ended 150 ms later, so for a moment both clients believed that they had it. A client that counts from before its request always stops in time.',
    change: {
      question: 'What if the client counted from before its request?',
      result: 'Then c1 stops using the lock shortly before 1.3 s, and c2 gets it after that.',
      set: ['protocol=locks/single-node'],
    },
    task: 'Try a few other seeds, which change everything that is left to chance. Was it bad luck?',
  },
  {
    name: 'failover-forgets-lock',
    question: 'A lock server has two replicas. Is a lock safe if the server crashes?',
    background:
      'Server n1 grants locks. To answer quickly, it replies first and copies the lock to n2 and n3 afterwards. Client c1 acquires a lock, but n1 is cut off and crashes before the copies arrive. One of the replicas takes over, and c2 asks for the same lock.',
    answer:
      'No. The new server knew nothing about the lock and granted it again. This is the mistake of the first lesson: the client got its answer before there was a second copy. A lock is data, too.',
    change: {
      question: 'What if the server waited for a majority before it replied?',
      set: ['protocol=locks/replicated'],
    },
    task: 'Switch off the partition, but not the crash. Why is the lock safe now?',
  },
  {
    name: 'thundering-herd',
    question: 'Twenty clients wait for one lock. Who should be informed when it is free?',
    background:
      'Twenty clients ask for the same lock at almost the same time. One of them gets it, and the others wait. Whenever the lock is released, the lock service informs all who are still waiting, and each of them asks again. The servers are busy: every message takes them 2 ms.',
    answer:
      'Only the next one. Here every release wakes everybody, and all but one wake up for nothing. This is called a thundering herd. With twenty clients it already costs more time than the work under the lock, and twice as many clients cause four times as many requests. The clients have a place in a queue anyway, so each of them only needs to watch the one before it.',
    change: {
      question: 'What if each client watched only the one before it?',
      result: 'Then the last client gets the lock after less than a second, instead of two.',
      set: ['options.wake=next'],
    },
    task: 'Let the servers need 1 ms or 4 ms for a message. How long does the last client wait?',
  },
  {
    name: 'session-outlives-client',
    question: 'A program crashes. When does its entry in a directory disappear?',
    background:
      'Client c1 registers itself in a directory. Its entry belongs to a session, which c1 renews all the time, and which ends two seconds after the last renewal. Then the entry disappears. c1 crashes at 2 s, and c2 looks for it in the directory three times.',
    answer:
      'Until the session ends. At 2.5 s, the directory still had the entry, although c1 was gone. A directory cannot know that a client has crashed. It only notices that the client has been silent for too long. If it waited for less time, it would also remove clients that are merely slow. So anyone who uses an entry must be prepared for no answer.',
    change: {
      question: 'What if the session ended after 300 ms?',
      set: ['workload.sessionTtl=300ms'],
    },
    task: 'Start with the changed run. Instead of crashing, let c1 pause for half a second. Is its entry still there afterwards?',
  },
  {
    name: 'number-outlived',
    question: 'Servers generate ids without asking each other. Can two ids be the same?',
    background:
      'Each id consists of the time, a worker number and a counter. Three servers share two worker numbers, and lease them for half a second at a time. Two of the servers freeze for two seconds, so the third one gets one of their numbers. Its clock is 1.5 s behind.',
    answer:
      'Not here. A server that gets a number also learns up to which time the number has been used, and starts after that. The frozen servers generate no more ids with their old numbers, because their leases have expired. Clocks are never exactly right, so nothing important should depend on them alone.',
    change: {
      question: 'What if the new holder of a number simply trusted its clock?',
      set: ['protocol=zoo/ids-number-without-past'],
    },
    task: 'Start with the changed run, and switch off the jump of the clock. Why are the ids unique again?',
    isTaskAboutChange: true,
  },
  {
    name: 'stale-set',
    question: 'A cache removes a value as soon as it changes. Can it still return an old one?',
    background:
      'Client c1 needs a value that is not in the cache. It reads the value from the database, to put it into the cache for others. Before it can do that, it freezes for half a second. Meanwhile, c2 writes a new value to the database, and the cache is asked to remove the old one.',
    answer:
      'Yes. There was nothing to remove yet. Then c1 continued and put the old value into the cache, where it stayed. The solution is a lease: the cache gives c1 a token, which becomes invalid when the value changes.',
    change: {
      question: 'What if the cache rejected values with an invalid token?',
      set: ['protocol=caching'],
    },
    task: 'Let the pause of c1 begin 0.15 s earlier. Why does it do no harm?',
  },
  {
    name: 'outdated-ring',
    question: 'A new server takes over some of the data. What if a client does not know about it?',
    background:
      'A store spreads its keys over several servers. Clients have a list of the servers, and calculate from it which one is responsible for a key. A new server joins and becomes responsible for the key a. c2 has the new list, but c1 still has the old one. c2 writes a new value, then c1 reads.',
    answer:
      'Then two servers are responsible for the same key. c2 wrote to the new one. c1 asked the old one, which still answered, and got the old value. The new server has to take the key over from the old one first. The old one then sends clients to the new one.',
    change: {
      question: 'What if the new server first asked the old one for the key?',
      set: ['protocol=placement/ring'],
    },
    task: 'Let the server join at 3.5 s, after c2 has written. Why does c1 get the right value?',
  },
  {
    name: 'deleted-while-away',
    question: 'A value is deleted while one server is down. Will the value come back?',
    background:
      'Four servers have a copy of the same data. Now and then, each of them contacts another one, and they exchange what is new. This is called gossip. While n3 is down, a value is deleted on all other servers. Then n3 returns with its old copy.',
    answer:
      'Not here. The servers do not just remove the value. They leave a tombstone, which says that it was deleted, until every server has seen it. So n3 learns about the deletion, instead of spreading the old value again.',
    change: {
      question: 'What if the servers removed tombstones after a fixed time?',
      set: ['protocol=zoo/gossip-resurrects'],
    },
    task: 'Start with the changed run, and let n3 go down at 2.5 s, after the deletion. Why does the value stay deleted?',
    isTaskAboutChange: true,
  },
  {
    name: 'crashed-but-listed',
    question: 'A server crashes. How long do others keep calling it?',
    background:
      'Two instances of a shop, i1 and i2, are running. Clients find them through a registry of three servers. Each instance renews its registration all the time, and if it stops, the registration expires after one second. The servers of the registry tell each other which instances are registered. At 2 s, i1 crashes.',
    answer:
      'Here, forever. When a server heard about i1 from another server, it let the registration last for another second. So the servers kept reminding each other of an instance that had not contacted any of them for a long time. Four seconds after the crash, the client still found i1, called it, and waited in vain. Servers have to pass on how much time a registration has left, not start again.',
    change: {
      question: 'What if the servers passed on how much time was left?',
      result: 'Then only i2 is registered at 6 s, and every request gets an answer.',
      set: ['protocol=discovery/gossip'],
    },
    task: 'Start with the changed run, and change how long a registration lasts (the option ttl). What is the disadvantage of a very long time, and of a very short one?',
    isTaskAboutChange: true,
  },
  {
    name: 'two-liars',
    question: 'Some servers lie. How many honest ones does it take?',
    background:
      'Four servers keep copies of the same data. An attacker controls two of them, n1 and n2. The servers use a protocol that is made for this: a client sends every request to all servers, and believes an answer only if two of them give it. Client c1 writes 1 and then 2, and c2 reads.',
    answer:
      'More than twice as many as there are liars. At the second read, n1 and n2 gave c2 the same old value, and two equal answers were enough. Two of four only protect from a single liar, because then one of the two is honest. Servers that lie are called Byzantine, and the protocol is called PBFT. It tolerates one of them among four servers, two among seven, and three among ten.',
    change: {
      question: 'What if there were seven servers?',
      result: 'Then a client needs three equal answers, and there are only two liars.',
      set: ['nodes=7'],
    },
    task: 'Let the liars stop at 2.5 s. What does the second read return?',
  },
  {
    name: 'retry-storm',
    question: 'A server stops for one second. When does everything work again?',
    background:
      'A server can handle 100 requests per second, and 40 clients send it about 70. If a client gets no answer within 100 ms, it tries again, up to ten times. Now the server freezes for one second.',
    answer:
      'Never. When the server continued, hundreds of requests were waiting. It worked on the oldest ones first, but their clients had given up and sent new ones. So every answer came too late, and every late answer caused another request. The server was busy all the time without any use. Such a failure, which outlives its cause, is called metastable. Only less load ends it.',
    change: {
      question: 'What if clients could repeat only one in ten requests?',
      result: 'Then the server catches up within a few seconds, and the clients get answers again.',
      set: ['options.retryBudget=10'],
    },
    task: 'Make the pause shorter. How short must it be for the server to recover although clients repeat everything?',
  },
  {
    name: 'thousand-copies',
    question: 'A thousand servers spread news by gossip. How long does it take?',
    background:
      'Every 200 ms, each of a thousand servers contacts one other server, chosen at random, and they exchange what is new. A client writes a value to one of them, and others ask a different server each time. Guess how long it takes until all thousand have the value: seconds, minutes or hours?',
    answer:
      'About two seconds. In each round, the servers that know the value inform others, so their number multiplies. The number of rounds grows only with the logarithm of the number of servers: ten times as many servers need just a few more rounds. No server has to know or do more than the others.',
    change: {
      question: 'What if each server contacted another one only once a second?',
      result: 'Then some servers still do not have the value after 2.5 s.',
      set: ['options.interval=1s'],
    },
    task: 'Let a tenth of all messages get lost. Do all servers still get the value in time? (With a thousand servers, the simulation takes a few seconds.)',
  },
];
