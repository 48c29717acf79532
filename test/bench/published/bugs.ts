/** The published bugs of the benchmark. */
import type { SymptomName } from './symptoms.ts';

export interface PublishedBug {
  readonly name: string;
  /** The URL of the issue or the pull request. */
  readonly report: string;
  readonly registry: 'go' | 'npm';
  /** The Go module or npm package that has the bug. */
  readonly module: string;
  /** Further modules of that registry that the system needs, as `name@version`. */
  readonly dependencies?: readonly string[];
  readonly affected: string;
  /** The nearest release with the fix that we could get from the registry. */
  readonly fixed: string;
  /** What the fixed release still relies on, as the value of `assumes`. */
  readonly fixedAssumes?: string;
  /** The plain scenario, relative to `systemsFolder`. It names no times, targets or rates. */
  readonly scenario: string;
  /** A scenario in the same folder whose script proves that the bug can be reached. */
  readonly script?: string;
  readonly symptom: SymptomName;
}

export const systemsFolder = 'test/bench/published/systems';

export const publishedBugs: readonly PublishedBug[] = [
  {
    name: 'cacheable-970',
    report: 'https://github.com/jaredwray/cacheable/issues/970',
    registry: 'npm',
    module: 'cacheable',
    dependencies: ['@keyv/redis@4.2.0'],
    affected: '1.8.7',
    fixed: '1.8.10',
    fixedAssumes: '{ maxSkew: 100ms }',
    scenario: 'cacheable/970.yaml',
    script: 'cacheable/970-script.yaml',
    symptom: 'copyOutlivesItsTtl',
  },
  {
    name: 'dtm-272',
    report: 'https://github.com/dtm-labs/dtm/issues/272',
    registry: 'go',
    module: 'github.com/dtm-labs/dtm',
    affected: 'v1.13.2',
    fixed: 'v1.13.3',
    scenario: 'dtm/272.yaml',
    script: 'dtm/272-script.yaml',
    symptom: 'uncompensatedStep',
  },
  {
    name: 'etcd-13766',
    report: 'https://github.com/etcd-io/etcd/issues/13766',
    registry: 'go',
    module: 'go.etcd.io/etcd/server/v3',
    affected: 'v3.5.2',
    fixed: 'v3.5.3',
    scenario: 'etcd/13766.yaml',
    script: 'etcd/13766-script.yaml',
    symptom: 'writeMissingAfterRestart',
  },
  {
    name: 'etcd-14370',
    report: 'https://github.com/etcd-io/etcd/issues/14370',
    registry: 'go',
    module: 'go.etcd.io/etcd/server/v3',
    affected: 'v3.5.2',
    fixed: 'v3.5.5',
    scenario: 'etcd/14370.yaml',
    script: 'etcd/14370-script.yaml',
    symptom: 'writeMissingAfterRestart',
  },
  {
    name: 'etcd-14685',
    report: 'https://github.com/etcd-io/etcd/pull/14685',
    registry: 'go',
    module: 'go.etcd.io/etcd/server/v3',
    affected: 'v3.5.2',
    fixed: 'v3.5.6',
    scenario: 'etcd/14685.yaml',
    script: 'etcd/14685-script.yaml',
    symptom: 'changedRevision',
  },
  {
    name: 'etcd-20418',
    report: 'https://github.com/etcd-io/etcd/issues/20418',
    registry: 'go',
    module: 'go.etcd.io/etcd/server/v3',
    affected: 'v3.5.2',
    fixed: 'v3.5.30',
    scenario: 'etcd/20418.yaml',
    script: 'etcd/20418-script.yaml',
    symptom: 'staleReadWithoutKill',
  },
  {
    name: 'etcd3-176',
    report: 'https://github.com/microsoft/etcd3/issues/176',
    registry: 'npm',
    module: 'etcd3',
    affected: '1.1.0',
    fixed: '1.1.2',
    scenario: 'etcd3/176.yaml',
    script: 'etcd3/176-script.yaml',
    symptom: 'waiterJumpsTheQueue',
  },
  {
    name: 'groupcache-11',
    report: 'https://github.com/groupcache/groupcache-go/pull/11',
    registry: 'go',
    module: 'github.com/groupcache/groupcache-go/v3',
    affected: 'v3.0.0',
    fixed: 'v3.2.0',
    scenario: 'groupcache/11.yaml',
    symptom: 'staleCopyAtAnotherNode',
  },
  {
    name: 'nats-5205',
    report: 'https://github.com/nats-io/nats-server/issues/5205',
    registry: 'go',
    module: 'github.com/nats-io/nats-server/v2',
    affected: 'v2.10.18',
    fixed: 'v2.10.19',
    scenario: 'nats/5205.yaml',
    script: 'nats/5205-script.yaml',
    symptom: 'replicaOutOfSync',
  },
  {
    name: 'nats-6888',
    report: 'https://github.com/nats-io/nats-server/issues/6888',
    registry: 'go',
    module: 'github.com/nats-io/nats-server/v2',
    affected: 'v2.10.22',
    fixed: 'v2.10.23',
    scenario: 'nats/6888.yaml',
    symptom: 'lostBucket',
  },
  {
    name: 'redsync-71',
    report: 'https://github.com/go-redsync/redsync/pull/71',
    registry: 'go',
    module: 'github.com/go-redsync/redsync/v4',
    dependencies: ['github.com/go-redis/redis/v8@v8.11.5'],
    affected: 'v4.3.0',
    fixed: 'v4.11.0',
    scenario: 'redsync-extend/71.yaml',
    script: 'redsync-extend/71-script.yaml',
    symptom: 'lockExpiredWhileHeld',
  },
  {
    name: 'redsync-151',
    report: 'https://github.com/go-redsync/redsync/pull/151',
    registry: 'go',
    module: 'github.com/go-redsync/redsync/v4',
    affected: 'v4.12.0',
    fixed: 'v4.12.1',
    scenario: 'redsync/151.yaml',
    script: 'redsync/151-script.yaml',
    symptom: 'lockDeletedByExtension',
  },
];
