/** The installed Postgres. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import type { DatabaseSpec } from '../../../engine/scenario/machines/spec.ts';
import { cachedFile, digest } from '../../../platform/user-cache.ts';
import { type DatabaseEngine, DatabaseError, type Image } from '../engine.ts';
import { readImageFile, writeImageFile } from '../real/image-file.ts';
import { findProgram, realInstance, versionText } from '../real/instance.ts';
import { libraryPath, withLibrary } from '../real/library.ts';
import { homePath } from '../real/server.ts';
import { diskFull, serverAccount, writingFiles } from '../real/temporary.ts';
import { Workspace } from '../real/workspace.ts';

const majorMin = 15;
const install = 'install it: apt-get install postgresql; or add its bin folder to PATH';
const initdbArgs = ['-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--wal-segsize=1', '--no-sync'];

/** The settings that a scenario may change. All others stay as `initdb` leaves them. */
const defaults = {
  shared_buffers: '8MB',
  autovacuum: 'off',
  // Clients cannot tell when pages are written, and waking up five times a second makes long runs slow.
  bgwriter_delay: '10s',
  max_logical_replication_workers: '0',
  max_files_per_process: '200',
  timezone: 'UTC',
  log_line_prefix: '',
  // A replica that has fallen behind can catch up, and tries to do so soon.
  wal_keep_size: '256MB',
  wal_retrieve_retry_interval: '500ms',
};

/** The settings that the simulation depends on. */
const required = (major: number): Record<string, string> => ({
  listen_addresses: '0.0.0.0',
  unix_socket_directories: '',
  // Other kinds of shared memory would outlive a kill.
  shared_memory_type: 'mmap',
  dynamic_shared_memory_type: 'mmap',
  huge_pages: 'off',
  wal_sync_method: 'fdatasync',
  recovery_init_sync_method: 'syncfs',
  // A process that dies is reported, rather than hidden by a recovery.
  restart_after_crash: 'off',
  logging_collector: 'off',
  log_destination: 'stderr',
  jit: 'off',
  ...(major >= 18 && { io_method: 'sync' }),
});

/** @throws DatabaseError it is not installed, or cannot be simulated here */
export function installedPostgres(): DatabaseEngine {
  const library = libraryPath();
  const found = findProgram(['postgres'], versionedFolders());
  if (found === undefined) throw new DatabaseError('Postgres is not installed', install);
  const command = realpathSync(found);
  const text = versionText(command);
  const version = /\d+(\.\d+)?/.exec(text)?.[0] ?? '0';
  const major = Number.parseInt(version, 10);
  if (major < majorMin)
    throw new DatabaseError(`${command} is Postgres ${version}; ${majorMin} or later is needed`, install);
  return {
    title: `Postgres ${version}`,
    command,
    emptyImage({ locale = 'C' }) {
      const file = () =>
        cachedFile(`empty-${digest(command, text, library, locale, ...initdbArgs)}`, (path) => {
          const image = initdb(join(dirname(command), 'initdb'), locale);
          writingFiles(() => writeImageFile(path, image));
        });
      const path = file();
      try {
        return readImageFile<Image>(path);
      } catch {
        return readImageFile<Image>(file());
      }
    },
    instantiate(image, spec) {
      const settings = { ...defaults, ...replicaSettings(spec), ...spec.settings, ...required(major) };
      const args = [
        '-D',
        homePath,
        ...Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]),
      ];
      // SIGINT is the fast shutdown, which service managers ask for.
      const launch = { command, args, stopSignal: constants.signals.SIGINT };
      const files = {
        'pg_hba.conf': accessRules(spec),
        ...(spec.replicaOf !== undefined && { 'standby.signal': '' }),
      };
      return realInstance(image, launch, files);
    },
  };
}

/** Where Debian and Red Hat put the versions, newest first. */
function versionedFolders(): string[] {
  const inside = (parent: string, pattern: RegExp) =>
    (existsSync(parent) ? readdirSync(parent) : [])
      .filter((name) => pattern.test(name))
      .sort()
      .reverse()
      .map((name) => join(parent, name, 'bin'));
  return [...inside('/usr/lib/postgresql', /^\d\d$/), ...inside('/usr', /^pgsql-\d\d$/)];
}

/** A language tag such as `en-US` is a locale of ICU, which comes with Postgres. All others are locales of the C library. */
const isOfIcu = (locale: string): boolean => /^[a-z]{2,3}(-|$)/.test(locale);

function isKnownLanguage(tag: string): boolean {
  try {
    return tag.startsWith('und') || Intl.Collator.supportedLocalesOf(tag).length > 0;
  } catch {
    return false;
  }
}

const wrongLocale = (locale: string, reason: string): DatabaseError =>
  new DatabaseError(
    `Postgres cannot use the locale ${locale}: ${reason}`,
    'name a UTF-8 locale that "locale -a" lists, or a language tag such as en-US, which needs no installed locale',
  );

/** Messages stay in English. */
const localeArgs = (locale: string): string[] => [
  '--lc-messages=C',
  ...(isOfIcu(locale)
    ? ['--locale-provider=icu', `--icu-locale=${locale}`, '--locale=C.UTF-8']
    : [`--locale=${locale}`]),
];

/** Runs `initdb` with the preloaded library, so that the result does not depend on the time. */
function initdb(command: string, locale: string): Image {
  // ICU would fall back on its root locale without a word.
  if (isOfIcu(locale) && !isKnownLanguage(locale))
    throw wrongLocale(locale, 'ICU does not know this language');
  const workspace = Workspace.take(new Map());
  try {
    const { error, status, stderr } = withLibrary(
      { env: {}, stdio: ['ignore', 'ignore', 'pipe'] },
      (options) =>
        spawnSync(command, ['-D', '.', ...initdbArgs, ...localeArgs(locale)], {
          ...options,
          ...serverAccount(),
          cwd: workspace.data,
        }),
    );
    if (status === 0) return workspace.snapshot();
    if (String(stderr).includes('No space left')) throw diskFull();
    const reason = error?.message ?? String(stderr).trim();
    if (locale === 'C') throw new DatabaseError(`${command} has failed: ${reason}`);
    throw wrongLocale(locale, /error: (.*)/.exec(reason)?.[1] ?? reason);
  } finally {
    workspace.release();
  }
}

/** Direct queries come from the loopback address. */
function accessRules({ password }: DatabaseSpec): string {
  const method = password === undefined ? 'trust' : 'scram-sha-256';
  return `host all all 127.0.0.1/32 trust\nhost all all all ${method}\nhost replication all all ${method}\n`;
}

function replicaSettings({
  replicaOf,
  user = 'postgres',
  password,
  settings,
}: DatabaseSpec): Record<string, string> {
  if (replicaOf === undefined) return {};
  const parameters = { host: replicaOf, port: settings.port ?? '5432', user, password: password ?? '' };
  const quoted = Object.entries(parameters).map(
    ([name, value]) => `${name}='${value.replace(/['\\]/g, '\\$&')}'`,
  );
  return {
    primary_conninfo: `${quoted.join(' ')} sslmode=disable gssencmode=disable passfile=/dev/null/none`,
  };
}
