/** Whatever a process cannot take from Node as it is must be guarded in protocols and in `simulate`, unless there is a reason here. */
import { expect, test } from 'vitest';
import * as allowList from '../../../sim/programs/process/realm/allow-list.ts';
import { globals, members, modules } from '../../../sim/sandbox/guards/forbidden.ts';
import { membersOfGlobals, offered } from '../../programs/process/offered.ts';

/** By reason. A module or a global variable stands for all of its members. */
const unguarded: Readonly<Record<string, string>> = {
  'only computes, or keeps state in the process': `async_hooks diagnostics_channel domain path path/posix path/win32 punycode sea
    url readline readline/promises util.debug util.debuglog util.isDeepStrictEqual util.isPartialDeepStrictEqual util.parseArgs
    util.styleText v8.deserialize v8.startupSnapshot v8.promiseHooks vm sqlite.Statement sqlite.StatementSync sqlite.Session
    net.getDefaultAutoSelectFamily net.setDefaultAutoSelectFamily
    net.getDefaultAutoSelectFamilyAttemptTimeout net.setDefaultAutoSelectFamilyAttemptTimeout worker_threads.resourceLimits
    worker_threads.getEnvironmentData worker_threads.setEnvironmentData zlib.ZipEntry zlib.ZipFile zlib.createZipArchiveSync
    zlib.getMaxZipContentSize zlib.setMaxZipContentSize perf_hooks.Performance perf_hooks.PerformanceEntry
    perf_hooks.PerformanceMeasure perf_hooks.PerformanceObserver perf_hooks.PerformanceObserverEntryList
    perf_hooks.PerformanceResourceTiming Performance PerformanceEntry PerformanceMeasure PerformanceObserver
    PerformanceObserverEntryList PerformanceResourceTiming structuredClone FormData Headers Request Response CloseEvent ErrorEvent
    Navigator sessionStorage Atomics.notify process.nextTick process.ref process.unref process.getBuiltinModule`,
  'does nothing without a function that is guarded': `_http_agent _http_client _http_common _http_server _tls_wrap
    crypto.getRandomValues crypto.subtle crypto.webcrypto worker_threads.MessagePort worker_threads.receiveMessageOnPort
    worker_threads.moveMessagePortToContext MessagePort performance.toJSON`,
  'has members with rules of their own': `timers.promises perf_hooks.performance worker_threads.locks navigator.locks process.report
    process.finalization`,
  'stays the same while the process lives': `navigator.language navigator.languages navigator.platform navigator.userAgent
    process.versions process.release process.config process.features process.allowedNodeEnvironmentFlags process.env process.argv
    process.execArgv process.cwd process.umask process.getuid process.geteuid process.getgid process.getegid process.getgroups`,
  prints: 'console tty process.stdin process.stdout process.stderr process.emitWarning',
  'serves loaders, debuggers and test runners, which also work during a run': `module test test/reporters inspector inspector/promises
    repl util.setTraceSigInt process.binding process.dlopen process.mainModule process.moduleLoadList process.setSourceMapsEnabled
    process.setUncaughtExceptionCaptureCallback process.addUncaughtExceptionCaptureCallback
    process.hasUncaughtExceptionCaptureCallback`,
};

const excused = new Set(Object.values(unguarded).flatMap((list) => allowList.namesIn(list)));
const isPure = (entry: allowList.AllowListEntry | undefined, key: string) =>
  allowList.namesIn(entry?.pure).includes(key);

test('every export of every module is pure or guarded', () => {
  // `sys` is another name of `util`.
  const { globalThis: _, sys, ...exported } = offered();
  const open = Object.entries(exported).flatMap(([name, keys]) => {
    const rule = modules[name];
    const isGuarded = (key: string) =>
      `${name}.${key}` in members || (rule !== undefined && (rule.only?.includes(key) ?? true));
    const isInternal = (key: string) => name === 'process' && key.startsWith('_');
    return keys
      .filter((key) => !isPure(allowList.modules[name], key) && !isGuarded(key) && !isInternal(key))
      .map((key) => `${name}.${key}`)
      .filter((path) => !excused.has(name) && !excused.has(path));
  });
  expect(open).toEqual([]);
});

test('every global variable, and each of its members, is pure or guarded', () => {
  const guarded = new Set([...Object.keys(globals), ...Object.values(members).map(({ name }) => name)]);
  const open = Object.entries(membersOfGlobals())
    .filter(([name]) => !excused.has(name))
    .flatMap(([name, keys]) => [
      ...(typeof Reflect.get(globalThis, name) === 'function' && !isPure(allowList.globals, name)
        ? [name]
        : []),
      ...keys.filter((key) => !isPure(allowList.globalMembers[name], key)).map((key) => `${name}.${key}`),
    ]);
  expect(open.filter((path) => !guarded.has(path) && !excused.has(path))).toEqual([]);
});
