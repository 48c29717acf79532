/** The published bugs of the benchmark. */
import type { SymptomName } from './symptoms.ts';

interface PublishedRelease {
  readonly name: string;
  /** The URL of the issue or the pull request. */
  readonly report: string;
  readonly registry: 'go' | 'npm' | 'pypi';
  /** The module or package that has the bug. */
  readonly module: string;
  /** Further modules of that registry that the system needs, as `name@version`. */
  readonly dependencies?: readonly string[];
  readonly affected: string;
  /** The nearest release with the fix that we could get from the registry. */
  readonly fixed: string;
}

/** A bug that `skerry run` is to find. */
interface ScenarioBug extends PublishedRelease {
  /** What the fixed release still relies on, as the value of `assumes`. */
  readonly fixedAssumes?: string;
  /** The plain scenario, relative to `systemsFolder`. It names no times, targets or rates. */
  readonly scenario: string;
  /** A scenario in the same folder whose script proves that the bug can be reached. */
  readonly script?: string;
  readonly symptom: SymptomName;
}

/** A bug that `simulate` is to find. */
interface TestedBug extends PublishedRelease {
  /** A test for `node:test`, relative to `systemsFolder`. */
  readonly test: string;
  /** The message of the assertion that the bug fails. */
  readonly message: string;
}

export type PublishedBug = ScenarioBug | TestedBug;

export const systemsFolder = 'test/bench/published/systems';

export const publishedBugs: readonly PublishedBug[] = [
  {
    name: 'bullmq-2466',
    report: 'https://github.com/taskforcesh/bullmq/issues/2466',
    registry: 'npm',
    module: 'bullmq',
    affected: '5.7.3',
    fixed: '5.7.15',
    scenario: 'bullmq/2466.yaml',
    script: 'bullmq/2466-script.yaml',
    symptom: 'jobsLeftAfterPowerFailure',
  },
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
    name: 'cachified-144',
    report: 'https://github.com/epicweb-dev/cachified/issues/144',
    registry: 'npm',
    module: '@epic-web/cachified',
    dependencies: ['fast-check@5'],
    affected: '5.5.2',
    fixed: '5.6.0',
    test: 'cachified/144.mjs',
    message: 'a read has not ended',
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
    name: 'hocuspocus-821',
    report: 'https://github.com/ueberdosis/hocuspocus/issues/821',
    registry: 'npm',
    module: '@hocuspocus/server',
    dependencies: ['@hocuspocus/provider@2.12.2', 'yjs@13', 'y-protocols@1', 'ws@8', 'pg@8'],
    affected: '2.12.2',
    fixed: '2.13.2',
    scenario: 'hocuspocus/821.yaml',
    script: 'hocuspocus/821-script.yaml',
    symptom: 'emptyReadWithoutFault',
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
    name: 'otter-137',
    report: 'https://github.com/maypok86/otter/issues/137',
    registry: 'go',
    module: 'github.com/maypok86/otter/v2',
    dependencies: ['github.com/gomodule/redigo@v1.9.3'],
    affected: 'v2.1.1',
    fixed: 'v2.2.1',
    scenario: 'otter/137.yaml',
    symptom: 'emptyRead',
  },
  {
    name: 'portalocker-139',
    report: 'https://github.com/wolph/portalocker/issues/139',
    registry: 'pypi',
    module: 'portalocker[redis]',
    affected: '4.1.0',
    fixed: '4.2.0',
    scenario: 'portalocker/139.yaml',
    script: 'portalocker/139-script.yaml',
    symptom: 'twoHoldersOnHealthyStore',
  },
  {
    name: 'proper-lockfile-71',
    report: 'https://github.com/moxystudio/node-proper-lockfile/issues/71',
    registry: 'npm',
    module: 'proper-lockfile',
    affected: '3.2.0',
    fixed: '4.0.0',
    scenario: 'proper-lockfile/71.yaml',
    script: 'proper-lockfile/71-script.yaml',
    symptom: 'uncontendedLockLost',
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
  {
    name: 'sharedb-358',
    report: 'https://github.com/share/sharedb/pull/358',
    registry: 'npm',
    module: 'sharedb',
    dependencies: ['fast-check@5'],
    affected: '1.3.2',
    fixed: '1.3.3',
    test: 'sharedb/358.mjs',
    message: 'an editor got a change after it had unsubscribed',
  },
];
