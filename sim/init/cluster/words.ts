/** Patterns from which `skerry init` guesses what to try with a cluster. Each guess is then checked against how the nodes behave. */

export const words = {
  /** In the description of a project that is a cluster. */
  cluster:
    /\b(raft|paxos|leader election|(two|2)[- ]phase commit|2pc|gossip|quorum|consistent hash\w*|chain replication|primary[- ]backup|(master|leader)[- /](slave|replica|follower)|(distributed|replicated)[- ]([\w-]+ )?(key[- ]value|kv|cache|lock|log|store|database)s?)\b/i,
  /** In the code of a node that is told about the others. */
  peers: /\benv(\.|\[["'])\w*(PEERS?|CLUSTER_NODES|OTHER_(NODES|PORTS))\b|--(peers?|replicaof|slaveof)\b/,
  /** In the code of anything that could be a node. */
  otherNodes: /peer|replica|follower|leader|quorum|nodes\b|node_?id|coordinator|participant/i,
  writesFiles:
    /\b((write|append)File|writeSync|createWriteStream)|\bos\.(WriteFile|OpenFile|Create)\b|\b(File::create|fs::write|OpenOptions)\b|(with|=) open\(.*["'][wa]b?\+?["']|\b(FileOutputStream|FileWriter|RandomAccessFile|FileChannel|Files\.(write|newOutput|newBufferedWriter)|o?fstream|fwrite|O_CREAT|f(data)?sync)/,
  readsFiles:
    /\b(readFile|readSync|createReadStream)|\bos\.(ReadFile|Open|OpenFile)\b|\b(File::open|fs::read|OpenOptions)|(with|=) open\(|\b(FileInputStream|FileReader|RandomAccessFile|FileChannel|Files\.(read|lines|newInput|newBufferedReader)|i?fstream|fopen|O_RDONLY|O_RDWR)/,
  /** The import of a library that keeps data in files. */
  storage:
    /["'/-](level(db|down)?|sqlite3?|lmdb|rocksdb|lowdb|nedb|b?bolt(db)?|badger|pebble)(\/v\d)?["']|\b(sled|rocksdb|leveldb|redb|rusqlite|fjall|heed)::|\b(org\.rocksdb|jdbc:|sqlite3_open)|\bimport (sqlite3|shelve|dbm|lmdb)$/m,
  lock: /\b(distributed[- ]lock|lock(ing)?[- ]?(server|service|manager))/i,
  /** In the first lines of a README whose project grants locks, as opposed to using them. */
  lockServer: /\block(ing)?[- ]?(server|service|manager)\b/i,
  /** In the first lines of the README of a library. */
  lockLibrary: /\b((?<!package-|pnpm-|yarn\.)lock(s|ing)?(?! ?files?)|mutex(es)?|redlock|semaphores?)\b/i,
  cache: /\bcach(e|es|ing)\b/i,
  /** In a library's description or code: where it keeps its data. */
  redis: /\b(io|go-?)?redis\b/i,
  postgres: /\b(postgres(ql)?|pg_(try_)?advisory\w*)\b/i,
  lockOnQuorum: /redlock|quorum/i,
  /** In the code of a server. */
  listens: /\.listen\(/,
  /** In the code of a web application that some other program serves. */
  webFramework: /\b(Flask|FastAPI|Starlette)\(|\bDJANGO_SETTINGS_MODULE\b|@SpringBootApplication\b/,
  listensInPython:
    /\.(listen|serve_forever|start_server|create_server|add_insecure_port)\(|\b(Flask|FastAPI|aiohttp)\b/,
  /** In the path of a program that only shows how to use a library. */
  example: /(^|\/)_?(examples?|samples?|internal|tools|hack)(\/|$)/i,
  /** In the description of a project whose work has several steps, and no keys to read. */
  commit: /\b((two|three|2|3)[- ]phase commit|[23]pc|sagas?)\b/i,
  /** At the start of a heading, a comment or a sentence of a README that begins another way to start the nodes. */
  alternative:
    /^[ \t]*(?:#+|\/\/)? *(?:or|alternatively|option \w+)\b.*$|^[ \t]*#+ .*\b(?:alone|single|stand-?alone|cluster|docker)\b.*$/im,
  /** A line of a README that calls a client, and so comes after all nodes have started. */
  clientCall:
    /^[ \t$>]*(?:curl|\S+-cli|(?:node|npm run|go run|cargo run --bin|python3?(?: -m)?) \S*client\S*)(?: .*)?$/m,
  /** The name of an image that only brings a language, so that its container runs code of the project. */
  languageImage: /^(golang|rust|python|gcc|openjdk|eclipse-temurin|amazoncorretto)\b/,
  /** In the code of a launcher. */
  startsPrograms: /\bchild_process\b/,
  /** In the code of a node: how clients call it. */
  grpc: /@grpc\/|google\.golang\.org\/grpc/,
  webSocket: /['"]ws['"]/,
  jsonRpc: /jsonrpc|json-rpc|jayson/i,
  /** The name of a method of gRPC that clients call. */
  clientMethod: /^(get|acquire|lock)/i,
  /** In the names of environment variables: a node's own name, a list of nodes, a list of the others, and what only peers use. */
  ownName: /(^|_)(ID|NAME)$/,
  nodeList: /PEER|NODES|OTHER|SEED|CLUSTER|MEMBERS/,
  peerList: /PEER|OTHER|SEED/,
  peerPort: /RAFT|PEER|CLUSTER|GOSSIP|INTERNAL/,
  /** In the name of a program that is likely to be a node. */
  node: /node|server/i,
  /** In the arguments of an installed server: a port, or a file with its settings. */
  serverSetting: /(?<![\w.])\d{4,5}\b|\.(conf|cfg|toml|ya?ml)\b/,
  /** The name of an installed command that takes such arguments, but is no server. */
  tool: /^(curl|wget|nc|lsof|fuser|ss|netstat|p?kill|sleep|timeout|seq|echo|printf|cat|cp|mv|rm|mkdir|touch|sed|awk|grep|tail|tee|docker|tmux|screen|(ba)?sh|node|go|cargo|python[\d.]*)$/,
  /** In the name of a script or a file that starts no node. */
  notNode:
    /(^|[^a-z])(\w*ctl|tests?|spec|e2e|lint|build|bench\w*|perf|stress|client|cli|demo|stop|kill|clean|format|seed|migrat\w*|(pre|post)install|prepare)([^a-z]|$)/i,
  /** In a path that peers call. */
  forPeers:
    /internal|replica|vote|append|heartbeat|gossip|sync|snapshot|prepare|propose|accept|commit|abort|elect/i,
  /** In a path that would harm the cluster, or is of no use. */
  harmful:
    /kill|stop|crash|shutdown|restart|reset|clear|flush|partition|pause|fail|delete|remove|leave|docs?\b|metrics|health|debug/i,
  /** In a path that tells the nodes about each other. */
  membership: /view|join|peers?|members?|nodes?|cluster|register|bootstrap|init/i,
  /** In such a path, if it is certain enough for a GET, or for a path that otherwise seems to be for peers. */
  join: /join|add[-_/]?(peer|node|member|voter|replica|server|follower)/i,
  /** In the answer of a port that only speaks TLS. */
  https: /HTTP request to an HTTPS server/,
  /** In the header `Server` of Python's `http.server`, which does not skip the body of a request that a handler has refused. */
  leavesBodies: /^BaseHTTP\//,
  /** In the answer of a node that leaves an operation to another one. */
  leader: /leader|primary|master|follower|backup|redirect|read[- ]?only/i,
  /** The names of the fields in which a response says why it has failed. */
  reason: /^(err|error|reason|code)$/i,
  /** In the path of a put or a get. */
  storePath: /\b(kv|keys?|store|data|cache|db|get|set|put|read|write|values?)\b/i,
  write: /^(set|put|write|insert|update)$/i,
  read: /^(get|read|query)$/i,
  /** The names of the fields of a request. */
  key: /^(key|k|name|id)$/i,
  value: /^(value|val|v|data|content)$/i,
  operation: /^(command|cmd|op|operation|type|action)$/i,
  /** The names of fields that set an expiry. They are left out of requests, since an expired value would look like a lost one. */
  expiry: /ttl|expir/i,
} as const;

export const isForClients = (path: string): boolean =>
  !words.forPeers.test(path) && !words.harmful.test(path);
