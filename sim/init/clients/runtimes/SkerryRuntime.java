// Written by skerry init, and not meant to be edited. It reads calls from skerry, hands them to the methods of SkerryClient,
// and prints their outcomes. docs/reference/clients.md in the package skerry describes these lines.
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;

class SkerryRuntime {
    /** The call has certainly had no effect. */
    static class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused() { super("refused"); }

        Refused(String reason) { super(reason); }
    }

    /** The part of a booking that one service performs. */
    static class Step {
        String service;
        long item;
    }

    interface Release {
        void run() throws Exception;
    }

    /** A lock that the client holds. */
    static class Lock {
        final Release release;
        final Long fencingToken;

        Lock(Release release) {
            this.release = release;
            this.fencingToken = null;
        }

        Lock(Release release, long fencingToken) {
            this.release = release;
            this.fencingToken = fencingToken;
        }
    }

    static class Response {
        int status;
        String body;

        /** A string or a number in a body of JSON, as text. Null if there is none. The path has a name for each level. */
        String field(String... path) throws IOException {
            Object value = new JsonReader(body).value();
            for (String name : path) value = value instanceof Map<?, ?> map ? map.get(name) : null;
            return value == null ? null : value.toString();
        }

        /** The numbers of an array in a body of JSON. */
        List<Long> numbers(String... path) throws IOException {
            List<Long> numbers = new ArrayList<>();
            String list = field(path);
            if (list == null || !list.startsWith("[")) throw new IOException("there is no such array in " + body);
            for (String number : list.split("[\\[\\], ]+")) if (!number.isEmpty()) numbers.add(Long.valueOf(number));
            return numbers;
        }
    }

    /** Sends one request on a connection of its own, and follows no redirects. An interruption ends it. */
    static Response sendHttp(String address, String method, String path, String body) throws IOException {
        String type = body.startsWith("{") || body.startsWith("[") ? "application/json" : "text/plain";
        String request = method + " " + path + " HTTP/1.1\r\nHost: " + address + "\r\nConnection: close\r\n"
            + (body.isEmpty() ? "" : "Content-Type: " + type + "\r\n")
            + "Content-Length: " + body.getBytes(UTF_8).length + "\r\n\r\n" + body;
        try (InputStream input = send(address, request)) {
            Response response = new Response();
            response.status = Integer.parseInt(lineOf(input).split(" ")[1]);
            int length = response.status == 204 ? 0 : -1;
            boolean isChunked = false;
            for (String header; !(header = lineOf(input).toLowerCase(Locale.ROOT)).isEmpty(); ) {
                if (header.startsWith("content-length:")) length = Integer.parseInt(header.substring(15).trim());
                isChunked |= header.startsWith("transfer-encoding:") && header.contains("chunked");
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            if (!isChunked) copy(input, length, bytes);
            while (isChunked && (length = Integer.parseInt(lineOf(input).split(";")[0], 16)) > 0) {
                copy(input, length, bytes);
                lineOf(input);
            }
            response.body = bytes.toString(UTF_8);
            return response;
        }
    }

    /** Sends one line on a TCP connection of its own, and returns the first line of the reply. An interruption ends it. */
    static String sendLine(String address, String line) throws IOException {
        try (InputStream input = send(address, line + "\n")) {
            return lineOf(input);
        }
    }

    /** Unlike a Socket, a channel notices an interruption. */
    private static InputStream send(String address, String text) throws IOException {
        int colon = address.lastIndexOf(':');
        int port = Integer.parseInt(address.substring(colon + 1));
        SocketChannel channel = SocketChannel.open(new InetSocketAddress(address.substring(0, colon), port));
        try {
            Channels.newOutputStream(channel).write(text.getBytes(UTF_8));
        } catch (IOException error) {
            channel.close();
            throw error;
        }
        return new BufferedInputStream(Channels.newInputStream(channel));
    }

    private static String lineOf(InputStream input) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int next;
        while ((next = input.read()) >= 0 && next != '\n') if (next != '\r') line.write(next);
        if (next < 0 && line.size() == 0) throw new EOFException("the connection was closed without a reply");
        return line.toString(UTF_8);
    }

    /** A length of -1 means all that is left. */
    private static void copy(InputStream input, int length, OutputStream output) throws IOException {
        for (int next; length != 0 && (next = input.read()) >= 0; length--) output.write(next);
        if (length > 0) throw new EOFException("the response was cut short");
    }

    /** Reads objects as maps, arrays as lists, null as null, and everything else as text. */
    private static class JsonReader {
        private final String text;
        private int at;

        JsonReader(String text) { this.text = text; }

        Object value() throws IOException {
            char first = peek();
            if (first == '"') return string();
            if (first == '[') {
                List<Object> list = new ArrayList<>();
                for (at++; peek() != ']'; ) list.add(value());
                at++;
                return list;
            }
            if (first == '{') {
                Map<Object, Object> map = new HashMap<>();
                for (at++; peek() != '}'; ) map.put(value(), value());
                at++;
                return map;
            }
            int start = at;
            while (at < text.length() && ",:]} \t\r\n".indexOf(text.charAt(at)) < 0) at++;
            String word = text.substring(start, at);
            if (!word.matches("null|true|false|-?\\d[\\d.eE+-]*")) throw new IOException("this is no JSON: " + text);
            return word.equals("null") ? null : word;
        }

        /** The next character that is neither a space nor a separator. */
        private char peek() throws IOException {
            while (",: \t\r\n".indexOf(next()) >= 0) continue;
            return text.charAt(--at);
        }

        private char next() throws IOException {
            if (at >= text.length()) throw new IOException("this is no JSON: " + text);
            return text.charAt(at++);
        }

        private String string() throws IOException {
            StringBuilder string = new StringBuilder();
            at++;
            for (char next; (next = next()) != '"'; string.append(next)) {
                if (next != '\\') continue;
                int escape = "btnfr".indexOf(next = next());
                if (escape >= 0) next = "\b\t\n\f\r".charAt(escape);
                else if (next == 'u') next = (char) Integer.parseInt("" + next() + next() + next() + next(), 16);
            }
            return string.toString();
        }
    }

    private static String json(Object value) {
        if (value instanceof Object[] array) return json(Arrays.asList(array));
        if (value instanceof List<?> elements) {
            StringJoiner list = new StringJoiner(",", "[", "]");
            for (Object element : elements) list.add(json(element));
            return list.toString();
        }
        if (!(value instanceof String text)) return String.valueOf(value);
        StringBuilder string = new StringBuilder("\"");
        for (char next : text.toCharArray()) {
            if (next >= ' ' && next <= '~' && next != '"' && next != '\\') string.append(next);
            else string.append("\\u").append(Integer.toHexString(0x10000 + next).substring(1));
        }
        return string.append('"').toString();
    }

    private static class Transaction {
        final String name = Long.toString(new java.security.SecureRandom().nextLong() >>> 11);
        final Map<String, String> writes = new TreeMap<>();
    }

    private static final PrintStream OUTPUT = System.out;
    // By the id of a call: its thread, the lock that it has acquired, and the transaction that it has begun.
    private static final Map<String, Thread> THREADS = new ConcurrentHashMap<>();
    private static final Map<String, Lock> LOCKS = new ConcurrentHashMap<>();
    private static final Map<String, Transaction> TRANSACTIONS = new ConcurrentHashMap<>();

    private static void say(String kind, String fields) {
        OUTPUT.println("{\"skerry\":\"" + kind + "\"," + fields + "}");
    }

    /** One call of skerry. */
    static class SkerryCall implements Runnable {
        private final Map<?, ?> fields;

        SkerryCall(String line) throws IOException { fields = (Map<?, ?>) new JsonReader(line).value(); }

        String text(String field) { return String.valueOf(fields.get(field)); }

        long number(String field) { return Long.parseLong(text(field)); }

        List<Step> steps() {
            List<Step> steps = new ArrayList<>();
            for (Object pair : (List<?>) fields.get("steps")) {
                Step step = new Step();
                step.service = (String) ((List<?>) pair).get(0);
                step.item = Long.parseLong((String) ((List<?>) pair).get(1));
                steps.add(step);
            }
            return steps;
        }

        String transaction() { return TRANSACTIONS.get(text("of")).name; }

        Map<String, String> writes() { return TRANSACTIONS.get(text("of")).writes; }

        void lost() { say("lost", "\"id\":" + text("id")); }

        Object grant(Lock lock) {
            if (lock == null) return false;
            LOCKS.put(text("id"), lock);
            return lock.fencingToken == null ? (Object) true : lock.fencingToken.toString();
        }

        /** A transaction keeps its writes until it commits. */
        private Object result() throws Exception {
            String name = text("call");
            boolean isInTransaction = TRANSACTIONS.containsKey(text("of"));
            if (name.equals("release")) LOCKS.get(text("of")).release.run();
            else if (name.equals("begin")) TRANSACTIONS.put(text("id"), new Transaction());
            else if (isInTransaction && name.equals("put")) writes().put(text("key"), text("value"));
            else if (isInTransaction && name.equals("get") && writes().containsKey(text("key"))) return writes().get(text("key"));
            else return SkerryCalls.perform(this, address());
            return null;
        }

        private String address() {
            for (String[] entry : SkerryClient.ADDRESSES) if (entry[0].equals(text("server"))) return entry[1];
            return "";
        }

        @Override
        public void run() {
            String id = "\"id\":" + text("id");
            try {
                say("ok", id + ",\"value\":" + json(result()));
            } catch (Refused refusal) {
                say("refused", id + ",\"error\":" + json(refusal.getMessage()));
            } catch (Error | UnsupportedOperationException | NullPointerException | ClassCastException
                    | IndexOutOfBoundsException | ReflectiveOperationException mistake) {
                // These are mistakes in the client, which must not count against the servers.
                mistake.printStackTrace();
                Runtime.getRuntime().halt(1);
            } catch (Throwable error) {
                say("unknown", id + ",\"error\":" + json(error.toString()));
            }
            THREADS.remove(text("id"));
        }
    }

    private static void sayReady() {
        StringJoiner fields = new StringJoiner(",");
        for (Object[] field : SkerryCalls.offer()) {
            if (json(field[1]).equals("[]") || json(field[1]).equals("-1"))
                throw new UnsupportedOperationException("TODO: fill in the constants in SkerryClient.java, such as " + field[0]);
            fields.add(json(field[0]) + ":" + json(field[1]));
        }
        List<String> servers = new ArrayList<>();
        for (String[] entry : SkerryClient.ADDRESSES) servers.add(entry[0]);
        if (!servers.isEmpty()) fields.add("\"servers\":" + json(servers));
        say("ready", fields.toString());
    }

    public static void main(String[] arguments) throws IOException {
        // What the calls print must not get into the middle of a line for skerry.
        System.setOut(System.err);
        sayReady();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line; (line = input.readLine()) != null; ) {
            SkerryCall call = new SkerryCall(line);
            if (call.text("call").equals("cancel")) {
                Thread thread = THREADS.get(call.text("of"));
                if (thread != null) thread.interrupt();
            } else {
                Thread thread = new Thread(call);
                THREADS.put(call.text("id"), thread);
                thread.start();
            }
        }
        System.exit(0);
    }
}
