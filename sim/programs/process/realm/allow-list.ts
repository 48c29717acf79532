/**
 * Every built-in module, member and global variable of Node 26. A process gets Node's own version of a member only if it
 * is listed as pure. Whatever is not listed is refused when it is called, and makes a test fail until someone has looked at it.
 * Names are separated by spaces.
 */

export interface AllowListEntry {
  /** The members of which each process has its own version. One that turns out to be Node's is refused. */
  readonly simulated?: string;
  /** The members that reach nothing outside the process. A process may nevertheless have its own version of them. */
  readonly pure?: string;
  readonly refused?: string;
  /** What users can do instead of using a refused member. */
  readonly instead?: string;
  /** Whether Node's module must never be loaded, because loading it already has effects. */
  readonly isAvoided?: true;
}

const webStreams = `ReadableStream ReadableStreamDefaultReader ReadableStreamBYOBReader ReadableStreamBYOBRequest
  ReadableByteStreamController ReadableStreamDefaultController TransformStream TransformStreamDefaultController WritableStream
  WritableStreamDefaultWriter WritableStreamDefaultController ByteLengthQueuingStrategy CountQueuingStrategy TextEncoderStream
  TextDecoderStream`;

const performanceClasses = `Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
  PerformanceObserverEntryList PerformanceResourceTiming`;

export const namesIn = (list = ''): string[] => list.match(/\S+/g) ?? [];

/** The global variables of JavaScript itself, and V8's `gc`. Each context has its own; `intrinsics/` adapts those that need it. */
export const languageGlobals: Set<string> = new Set(
  namesIn(`globalThis undefined NaN Infinity eval isFinite isNaN parseFloat parseInt decodeURI decodeURIComponent encodeURI
    encodeURIComponent escape unescape Object Function Boolean Symbol Number BigInt String RegExp Array Map Set WeakMap WeakSet WeakRef
    FinalizationRegistry Iterator Promise Proxy Reflect JSON Math Date Temporal Intl Atomics WebAssembly DisposableStack
    AsyncDisposableStack Error AggregateError EvalError RangeError ReferenceError SuppressedError SyntaxError TypeError URIError
    ArrayBuffer SharedArrayBuffer DataView Int8Array Int16Array Int32Array Uint8Array Uint8ClampedArray Uint16Array Uint32Array
    BigInt64Array BigUint64Array Float16Array Float32Array Float64Array console gc`),
);

/** The global variables that Node adds. */
export const globals: AllowListEntry = {
  simulated: `process global console setTimeout clearTimeout setInterval clearInterval setImmediate clearImmediate performance crypto
    fetch WebSocket navigator BroadcastChannel MessageChannel MessagePort CompressionStream DecompressionStream
    structuredClone FormData Headers Request Response CloseEvent ErrorEvent EventSource localStorage sessionStorage
    ${performanceClasses}`,
  pure: `Buffer URL URLSearchParams URLPattern DOMException AbortController AbortSignal Event EventTarget CustomEvent MessageEvent
    TextEncoder TextDecoder atob btoa queueMicrotask Blob File Crypto CryptoKey
    SubtleCrypto QuotaExceededError Storage ${webStreams}`,
  refused: 'Navigator',
};

/** The members of those global objects and classes that have any. `process` and `console` are made by hand. */
export const globalMembers: Readonly<Record<string, AllowListEntry>> = {
  AbortSignal: { simulated: 'timeout', pure: 'abort any' },
  Atomics: {
    simulated: 'wait waitAsync notify',
    pure: 'load store add sub and or xor exchange compareExchange isLockFree pause',
  },
  Buffer: {
    pure: 'from copyBytesFrom of alloc allocUnsafe allocUnsafeSlow isBuffer compare isEncoding concat byteLength stringLength',
  },
  crypto: { simulated: 'subtle getRandomValues randomUUID' },
  navigator: { simulated: 'hardwareConcurrency language languages locks platform userAgent' },
  performance: {
    simulated: 'now timeOrigin toJSON mark measure timerify eventLoopUtilization nodeTiming',
    pure: `clearMarks clearMeasures clearResourceTimings getEntries getEntriesByName getEntriesByType markResourceTiming
      setResourceTimingBufferSize onresourcetimingbufferfull`,
  },
  PerformanceObserver: { pure: 'supportedEntryTypes' },
  ReadableStream: { pure: 'from' },
  Response: { pure: 'error json redirect' },
  sessionStorage: { simulated: 'clear getItem key length removeItem setItem' },
  SubtleCrypto: { pure: 'supports' },
  // `system/substitutes.ts` refuses the call, because all processes share the class.
  URL: { pure: 'parse canParse revokeObjectURL', refused: 'createObjectURL' },
  WebAssembly: {
    simulated: 'compile instantiate compileStreaming instantiateStreaming',
    pure: `validate Module Instance Table Memory Global Tag JSTag Exception CompileError LinkError RuntimeError Suspending promising
      SuspendError`,
  },
};

const withSync = (names: string): string => names.replace(/\S+/g, '$& $&Sync');

const fileOperations = `access appendFile chmod chown copyFile cp glob lchmod lchown link lstat lutimes mkdir mkdtemp mkstemp open
  opendir readdir readFile readlink realpath rename rm rmdir stat statfs symlink truncate unlink utimes writeFile`;

const dns: AllowListEntry = {
  simulated: `lookup lookupService Resolver getServers setServers getDefaultResultOrder setDefaultResultOrder resolve resolve4 resolve6
    resolveAny resolveCaa resolveCname resolveMx resolveNaptr resolveNs resolvePtr resolveSoa resolveSrv resolveTlsa resolveTxt
    reverse promises`,
};

const assert: AllowListEntry = {
  pure: `AssertionError Assert fail ok equal notEqual deepEqual notDeepEqual deepStrictEqual notDeepStrictEqual
    partialDeepStrictEqual strictEqual notStrictEqual throws rejects doesNotThrow doesNotReject ifError match doesNotMatch strict`,
};

const path: AllowListEntry = {
  simulated: 'resolve relative toNamespacedPath _makeLong win32 posix',
  pure: 'normalize isAbsolute join dirname basename extname format parse matchesGlob',
};

const util: AllowListEntry = {
  simulated:
    'debounce debug debuglog isDeepStrictEqual isPartialDeepStrictEqual parseArgs styleText throttle',
  pure: `_errnoException _exceptionWithHostPort _extend aborted callbackify convertProcessSignalToExitCode deprecate diff format
    formatWithOptions getCallSites getSystemErrorMap getSystemErrorMessage getSystemErrorName inherits inspect isArray
    markPromiseAsHandled MIMEParams MIMEType parseEnv promisify stripVTControlCharacters TextDecoder TextEncoder toUSVString
    transferableAbortController transferableAbortSignal types`,
  refused: 'setTraceSigInt',
};

const inspector: AllowListEntry = {
  simulated: 'url close console Session',
  refused: 'open waitForDebugger Network NetworkResources DOMStorage',
  instead: 'to debug a program, replay its seed with node --inspect-brk',
};

const compressors =
  'Deflate Inflate Gzip Gunzip DeflateRaw InflateRaw Unzip BrotliCompress BrotliDecompress ZstdCompress ZstdDecompress';
const compressions = compressors.replace(/\b\w/g, (letter) => letter.toLowerCase());

/** By name, without `node:`. Numbers, strings, symbols and `constants` are always pure. */
export const modules: Readonly<Record<string, AllowListEntry>> = {
  _http_agent: { simulated: 'Agent globalAgent', pure: 'hasPendingRead' },
  _http_client: { simulated: 'ClientRequest' },
  _http_common: {
    simulated: 'parsers',
    pure: `_checkInvalidHeaderChar _checkIsHttpToken chunkExpression continueExpression freeParser methods HTTPParser isLenient
      prepareError calculateLenientFlags`,
  },
  _http_incoming: { pure: 'IncomingMessage readStart readStop asciiEqualIgnoreCase getRawHeader' },
  _http_outgoing: {
    pure: 'parseUniqueHeadersOption validateHeaderName validateHeaderValue OutgoingMessage isValidHeaderName isValidHeaderValue',
  },
  _http_server: {
    simulated: 'Server setupConnectionsTracking httpServerPreClose',
    pure: 'STATUS_CODES ServerResponse storeHTTPOptions _connectionListener',
  },
  _tls_common: { pure: 'SecureContext createSecureContext translatePeerCertificate' },
  _tls_wrap: { simulated: 'TLSSocket Server createServer connect' },
  assert,
  'assert/strict': assert,
  async_hooks: {
    simulated: 'createHook',
    pure: 'AsyncLocalStorage AsyncResource asyncWrapProviders executionAsyncId executionAsyncResource triggerAsyncId',
  },
  buffer: {
    pure: 'Buffer transcode isUtf8 isAscii isLatin1 btoa atob Blob File resolveObjectURL',
  },
  child_process: {
    simulated: '_forkChild ChildProcess exec execFile execFileSync execSync fork spawn spawnSync',
  },
  cluster: {
    simulated: 'workers settings setupPrimary setupMaster _events _maxListeners Worker fork disconnect',
  },
  constants: {},
  crypto: {
    simulated: `randomBytes randomFill randomFillSync randomInt randomUUID randomUUIDv7 getRandomValues prng pseudoRandomBytes rng
      ${withSync('generateKey generateKeyPair generatePrime')} checkPrime pbkdf2 scrypt hkdf argon2 sign verify createSign Sign
      createECDH ECDH createDiffieHellman createDiffieHellmanGroup getDiffieHellman DiffieHellman DiffieHellmanGroup publicEncrypt
      encapsulate decapsulate webcrypto subtle`,
    pure: `checkPrimeSync pbkdf2Sync scryptSync hkdfSync argon2Sync createCipheriv createDecipheriv createHash
      createHmac createMac createPrivateKey createPublicKey createSecretKey createVerify diffieHellman getCiphers getCipherInfo getCurves
      getFips getHashes getMacs hash parsePKCS12 privateDecrypt privateEncrypt publicDecrypt timingSafeEqual Certificate Cipheriv
      Decipheriv Hash Hmac KeyObject Verify X509Certificate`,
    refused: 'setEngine setFips secureHeapUsed',
  },
  dgram: { simulated: 'createSocket Socket' },
  diagnostics_channel: {
    simulated:
      'channel hasSubscribers subscribe tracingChannel unsubscribe Channel boundedChannel BoundedChannel',
  },
  dns,
  'dns/promises': dns,
  domain: {
    simulated: 'active _stack',
    refused: 'Domain create createDomain',
    instead: 'use AsyncLocalStorage, and process.on("uncaughtException")',
    isAvoided: true,
  },
  events: {
    pure: `addAbortListener once on getEventListeners getMaxListeners setMaxListeners listenerCount init EventEmitter
      EventEmitterAsyncResource`,
  },
  ffi: {
    refused: `DynamicLibrary dlopen dlclose dlsym exportArrayBuffer exportArrayBufferView exportString exportBuffer getCurrentEventLoop
      getRawPointer toString toArrayBuffer toBuffer types
      ${'Int8 Uint8 Int16 Uint16 Int32 Uint32 Int64 Uint64 Float32 Float64'.replace(/\S+/g, 'get$& set$&')}`,
    instead: 'use a WebAssembly build of the library',
    isAvoided: true,
  },
  fs: {
    simulated: `${withSync(`${fileOperations} close exists fchmod fchown fdatasync fstat fsync ftruncate futimes read readv write writev`)}
      mkdtempDisposableSync createReadStream createWriteStream openAsBlob openAsBlobSync watch watchFile unwatchFile Dir ReadStream
      WriteStream FileReadStream FileWriteStream Utf8Stream promises`,
    pure: 'Dirent Stats _toUnixTimestamp',
  },
  'fs/promises': { simulated: `${fileOperations} mkdtempDisposable watch` },
  http: {
    simulated:
      'Agent ClientRequest Server createServer get request globalAgent setMaxIdleHTTPParsers setGlobalProxyFromEnv WebSocket',
    pure: `_connectionListener METHODS STATUS_CODES IncomingMessage OutgoingMessage ServerResponse validateHeaderName validateHeaderValue
      isValidHeaderName isValidHeaderValue CloseEvent MessageEvent websocketMask websocketUnmask`,
  },
  http2: {
    simulated: 'connect createServer createSecureServer performServerHandshake',
    pure: 'getDefaultSettings getPackedSettings getUnpackedSettings Http2ServerRequest Http2ServerResponse',
  },
  https: { simulated: 'Agent globalAgent Server createServer get request' },
  inspector,
  'inspector/promises': inspector,
  module: {
    simulated: `_cache _extensions _initPaths _load _nodeModulePaths _pathCache _resolveFilename builtinModules createRequire
      enableCompileCache findSourceMap flushCompileCache getCompileCacheDir getSourceMapsSupport globalPaths Module register
      setSourceMapsSupport syncBuiltinESMExports wrap wrapper`,
    pure: 'isBuiltin SourceMap',
    refused: `_findPath _preloadModules _readPackage _resolveLookupPaths _stat findPackageJSON registerHooks runMain
      stripTypeScriptTypes`,
    instead: 'skerry loads TypeScript itself; start the program without other loaders and hooks',
  },
  net: {
    simulated: `_createServerHandle connect createConnection createServer Server Socket Stream BoundSocket
      _TransferredBoundSocket getDefaultAutoSelectFamily setDefaultAutoSelectFamily getDefaultAutoSelectFamilyAttemptTimeout
      setDefaultAutoSelectFamilyAttemptTimeout`,
    pure: '_normalizeArgs BlockList SocketAddress isIP isIPv4 isIPv6',
  },
  os: {
    simulated: `arch availableParallelism cpus endianness freemem getPriority homedir hostname loadavg machine networkInterfaces platform
      release setPriority tmpdir totalmem type uptime userInfo version`,
  },
  path,
  'path/posix': path,
  'path/win32': path,
  perf_hooks: {
    simulated: `${performanceClasses} performance monitorEventLoopDelay eventLoopUtilization timerify createSlidingWindowHistogram`,
    pure: 'createHistogram importHistogram',
  },
  punycode: { simulated: 'ucs2 decode encode toASCII toUnicode', isAvoided: true },
  querystring: { pure: 'unescapeBuffer unescape escape stringify encode parse decode' },
  readline: {
    simulated: 'Interface createInterface emitKeypressEvents promises',
    pure: 'clearLine clearScreenDown cursorTo moveCursor',
  },
  'readline/promises': { simulated: 'Interface createInterface', pure: 'Readline' },
  repl: {
    refused: 'start writer REPLServer Recoverable isValidSyntax builtinModules _builtinLibs',
    isAvoided: true,
  },
  sea: { pure: 'isSea', refused: 'getAsset getRawAsset getAssetAsBlob getAssetKeys' },
  sqlite: {
    simulated: 'Database DatabaseSync Statement StatementSync Session',
    refused: 'backup',
    isAvoided: true,
  },
  stream: {
    pure: `Stream Readable Writable Duplex Transform PassThrough duplexPair pipeline addAbortSignal finished destroy compose isDestroyed
      isDisturbed isErrored isReadable isWritable setDefaultHighWaterMark getDefaultHighWaterMark promises _isArrayBufferView
      _isUint8Array _uint8ArrayToBuffer`,
  },
  'stream/consumers': { pure: 'arrayBuffer blob buffer bytes json text' },
  'stream/promises': { pure: 'finished pipeline' },
  'stream/web': {
    simulated: 'CompressionStream DecompressionStream',
    pure: `${webStreams} ReadableStreamTee`,
  },
  string_decoder: { pure: 'StringDecoder' },
  sys: { ...util, isAvoided: true },
  test: {
    refused: `test it describe suite skip todo only expectFailure before beforeEach after afterEach run mock snapshot assert
      getTestContext`,
    instead:
      'run the test outside the simulation, and let it start the simulation with simulate or assertHolds',
    isAvoided: true,
  },
  'test/reporters': { refused: 'dot junit lcov spec tap', isAvoided: true },
  timers: {
    simulated: 'setTimeout clearTimeout setImmediate clearImmediate setInterval clearInterval promises',
  },
  'timers/promises': { simulated: 'setTimeout setImmediate setInterval scheduler' },
  tls: {
    simulated: 'TLSSocket Server createServer connect getCACertificates setDefaultCACertificates',
    pure: `checkServerIdentity convertALPNProtocols createSecureContext getCertificateCompressionAlgorithms getCiphers rootCertificates
      SecureContext`,
  },
  trace_events: { refused: 'createTracing getEnabledCategories', isAvoided: true },
  tty: {
    simulated: 'isatty',
    refused: 'ReadStream WriteStream',
    instead: 'use process.stdin and process.stdout',
  },
  url: {
    simulated: 'pathToFileURL fileURLToPath',
    pure: `Url URL URLPattern URLSearchParams parse resolve resolveObject format domainToASCII domainToUnicode
      fileURLToPathBuffer urlToHttpOptions`,
  },
  util,
  'util/types': {
    pure: `External Date ArgumentsObject BigIntObject BooleanObject NumberObject StringObject SymbolObject NativeError RegExp AsyncFunction
      GeneratorFunction GeneratorObject Promise Map Set MapIterator SetIterator WeakMap WeakSet ArrayBuffer DataView SharedArrayBuffer
      Proxy ModuleNamespaceObject AnyArrayBuffer BoxedPrimitive ArrayBufferView TypedArray Uint8Array Uint8ClampedArray Uint16Array
      Uint32Array Int8Array Int16Array Int32Array Float16Array Float32Array Float64Array BigInt64Array BigUint64Array KeyObject
      CryptoKey`.replace(/\S+/g, 'is$&'),
  },
  v8: {
    simulated:
      'deserialize getHeapStatistics getHeapSpaceStatistics getHeapCodeStatistics setFlagsFromString startupSnapshot',
    pure: 'serialize Serializer Deserializer DefaultSerializer DefaultDeserializer cachedDataVersionTag',
    refused: `getHeapSnapshot writeHeapSnapshot setHeapSnapshotNearHeapLimit getCppHeapStatistics takeCoverage stopCoverage promiseHooks
      queryObjects GCProfiler isStringOneByteRepresentation startCpuProfile startHeapProfile setHeapProfileNearHeapLimit`,
  },
  vm: {
    simulated: 'Script createScript createContext runInNewContext runInThisContext compileFunction',
    pure: 'runInContext isContext',
    refused: 'measureMemory Module SourceTextModule SyntheticModule',
  },
  wasi: {
    refused: 'WASI',
    instead: 'use a build of the WebAssembly module that needs no WASI',
    isAvoided: true,
  },
  worker_threads: {
    simulated: `Worker MessagePort MessageChannel BroadcastChannel parentPort workerData resourceLimits receiveMessageOnPort
      setEnvironmentData getEnvironmentData threadName locks`,
    pure: 'markAsUntransferable isMarkedAsUntransferable markAsUncloneable',
    refused: 'moveMessagePortToContext postMessageToThread',
  },
  zlib: {
    simulated: `${compressors} ${compressors.replace(/\S+/g, 'create$&')} ${compressions}`,
    pure: `${compressions.replace(/\S+/g, '$&Sync')} crc32 crc32c codes`,
    refused: `ZipEntry ZipFile ZipBuffer createZipArchive createZipArchiveSync zipFiles getMaxZipContentSize setMaxZipContentSize`,
  },
};

/** Each process builds these from nothing, so they have no member of Node's. */
export const handMade: readonly string[] = ['process', 'console'];
