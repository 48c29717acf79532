// Written by skerry init, and not meant to be edited. It reads calls from skerry, hands them to the functions in calls.cpp,
// and prints their outcomes. docs/reference/clients.md in the package skerry describes these lines.
#pragma once

#include <netdb.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

extern const std::map<std::string, std::string> addresses;

namespace skerry {

// The call has certainly had no effect.
struct Refused : std::runtime_error {
    explicit Refused(const std::string& reason = "refused") : runtime_error(reason) {}
};

// The part of a booking that one service performs.
struct Step {
    std::string service;
    std::int64_t item;
};

// A lock that the client holds.
struct Lock {
    std::function<void()> release;
    std::optional<std::uint64_t> fencing_token = {};
};

// A value of JSON. Strings, numbers and flags are text. The elements of an object are its names and values in turn.
struct Json {
    std::optional<std::string> text;
    std::vector<Json> elements;

    static Json parse(const std::string& source) {
        std::size_t at = 0;
        return read(source, at);
    }

    // A field of an object, which has neither text nor elements if it is null or missing.
    Json operator[](const std::string& name) const {
        for (std::size_t at = 0; at + 1 < elements.size(); at += 2)
            if (elements[at].text == name) return elements[at + 1];
        return {};
    }

    std::vector<std::int64_t> numbers() const {
        std::vector<std::int64_t> all;
        for (const Json& element : elements) all.push_back(std::stoll(element.text.value()));
        return all;
    }

private:
    static Json read(const std::string& source, std::size_t& at) {
        auto next = [&] { return at < source.size() ? source[at++] : throw std::runtime_error("this is no JSON: " + source); };
        auto peek = [&] {
            while (std::strchr(",: \t\r\n", next())) continue;
            return source[--at];
        };
        Json value;
        if (peek() == '[' || peek() == '{') {
            for (at++; peek() != ']' && peek() != '}';) value.elements.push_back(read(source, at));
            at++;
        } else if (peek() == '"') {
            value.text = "";
            at++;
            for (char letter; (letter = next()) != '"';) {
                if (letter != '\\') *value.text += letter;
                else if ((letter = next()) == 'u') *value.text += utf8(std::stoi(std::string{next(), next(), next(), next()}, nullptr, 16));
                else if (auto escape = std::string("btnfr").find(letter); escape != std::string::npos) *value.text += "\b\t\n\f\r"[escape];
                else *value.text += letter;
            }
        } else {
            std::string word = source.substr(at, source.find_first_of(",:]} \t\r\n", at) - at);
            bool is_number = !word.empty() && word.find_first_not_of("0123456789.eE+-") == std::string::npos;
            if (is_number || word == "true" || word == "false") value.text = word;
            else if (word != "null") throw std::runtime_error("this is no JSON: " + source);
            at += word.size();
        }
        return value;
    }

    static std::string utf8(int code) {
        if (code < 0x80) return {char(code)};
        if (code < 0x800) return {char(0xc0 | code >> 6), char(0x80 | (code & 0x3f))};
        return {char(0xe0 | code >> 12), char(0x80 | (code >> 6 & 0x3f)), char(0x80 | (code & 0x3f))};
    }
};

// A TCP connection, which is shut down once a stop is requested.
class Connection {
public:
    Connection(const std::string& address, std::stop_token stop) : stopper(stop, [this] { shutdown(file.number, SHUT_RDWR); }) {
        std::size_t colon = address.rfind(':');
        addrinfo wanted{}, *found = nullptr;
        wanted.ai_family = AF_INET;
        wanted.ai_socktype = SOCK_STREAM;
        if (int error = getaddrinfo(address.substr(0, colon).c_str(), address.substr(colon + 1).c_str(), &wanted, &found))
            throw std::runtime_error(address + ": " + gai_strerror(error));
        std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, freeaddrinfo);
        check(connect(file.number, found->ai_addr, found->ai_addrlen));
        if (stop.stop_requested()) throw std::runtime_error("cancelled");
    }

    void write(const std::string& text) {
        for (std::size_t at = 0; at < text.size();) at += check(send(file.number, text.data() + at, text.size() - at, 0));
    }

    std::string read_line() {
        while (buffer.find('\n') == std::string::npos && receive()) continue;
        if (buffer.empty()) throw std::runtime_error("the connection was closed without a reply");
        std::string line = read(std::min(buffer.find('\n'), buffer.size() - 1) + 1);
        return line.substr(0, line.find_last_not_of("\r\n") + 1);
    }

    // Without a length, it reads all that is left.
    std::string read(std::optional<std::size_t> length) {
        while ((!length || buffer.size() < *length) && receive()) continue;
        if (buffer.size() < length) throw std::runtime_error("the response was cut short");
        std::string text = buffer.substr(0, length.value_or(buffer.size()));
        buffer.erase(0, text.size());
        return text;
    }

private:
    struct File {
        int number = socket(AF_INET, SOCK_STREAM, 0);
        ~File() { close(number); }
    } file;
    std::stop_callback<std::function<void()>> stopper;
    std::string buffer;

    bool receive() {
        char bytes[4096];
        ssize_t count = check(recv(file.number, bytes, sizeof bytes, 0));
        buffer.append(bytes, count);
        return count > 0;
    }

    static ssize_t check(ssize_t result) { return result < 0 ? throw std::runtime_error(std::strerror(errno)) : result; }
};

struct Response {
    int status;
    std::string body;

    Json json() const { return Json::parse(body); }
};

// A response that has no number where HTTP requires one is not a mistake of the client.
inline std::size_t number_in(const std::string& text, int base = 10) try {
    return std::stoul(text, nullptr, base);
} catch (const std::logic_error&) {
    throw std::runtime_error("the response is not HTTP: " + text);
}

// Sends one request on a connection of its own, and follows no redirects.
inline Response send_http(const std::string& address, const std::string& method, const std::string& path, const std::string& body, std::stop_token stop = {}) {
    Connection connection(address, stop);
    std::string type = body.starts_with('{') || body.starts_with('[') ? "application/json" : "text/plain";
    connection.write(method + " " + path + " HTTP/1.1\r\nHost: " + address + "\r\nConnection: close\r\n" +
                     (body.empty() ? "" : "Content-Type: " + type + "\r\n") +
                     "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
    std::string line = connection.read_line();
    Response response{static_cast<int>(number_in(line.substr(line.find(' ') + 1))), ""};
    std::optional<std::size_t> length;
    if (response.status == 204) length = 0;
    bool is_chunked = false;
    while (!(line = connection.read_line()).empty()) {
        if (strncasecmp(line.c_str(), "content-length:", 15) == 0) length = number_in(line.substr(15));
        is_chunked |= strncasecmp(line.c_str(), "transfer-encoding:", 18) == 0 && line.ends_with("chunked");
    }
    if (!is_chunked) response.body = connection.read(length);
    for (; is_chunked && (length = number_in(connection.read_line(), 16)) > 0u; connection.read_line())
        response.body += connection.read(length);
    return response;
}

// Sends one line on a TCP connection of its own, and returns the first line of the reply.
inline std::string send_line(const std::string& address, const std::string& line, std::stop_token stop = {}) {
    Connection connection(address, stop);
    connection.write(line + "\n");
    return connection.read_line();
}

inline std::string json(bool flag) { return flag ? "true" : "false"; }
inline std::string json(std::int64_t number) { return std::to_string(number); }

inline std::string json(const std::string& text) {
    std::string quoted = "\"";
    for (unsigned char letter : text) {
        char escape[8];
        std::snprintf(escape, sizeof escape, letter < ' ' || letter == '"' || letter == '\\' ? "\\u%04x" : "%c", letter);
        quoted += escape;
    }
    return quoted + '"';
}

inline std::string json(const std::optional<std::string>& text) { return text ? json(*text) : "null"; }

template <class Element>
std::string json(const std::vector<Element>& elements) {
    std::string list;
    for (const Element& element : elements) list += (list.empty() ? "" : ",") + json(element);
    return "[" + list + "]";
}

// What the calls print goes to the standard error, so that it cannot get into the middle of a line for skerry.
inline std::FILE* const output = fdopen(dup(STDOUT_FILENO), "w");

inline void say(const std::string& kind, const std::string& fields) {
    std::fputs(("{\"skerry\":\"" + kind + "\"," + fields + "}\n").c_str(), output);
    std::fflush(output);
}

// A mistake in the client must not count against the servers.
[[noreturn]] inline void exit_with(const std::string& mistake) {
    std::fprintf(stderr, "%s\n", mistake.c_str());
    _exit(1);
}

// What a call leaves for later ones: a way to stop it, and the lock that it has acquired or the transaction that it has begun.
struct Session {
    std::stop_source stop;
    Lock lock;
    std::string transaction;
    std::map<std::string, std::string> writes;
};

struct Call {
    Json fields;
    // Its own, and that of the call to which it belongs.
    std::shared_ptr<Session> session, origin;

    std::string text(const std::string& field) const { return fields[field].text.value_or(""); }

    std::vector<Step> steps() const {
        std::vector<Step> all;
        for (const Json& pair : fields["steps"].elements) all.push_back({*pair.elements[0].text, std::stoll(*pair.elements[1].text)});
        return all;
    }

    std::function<void()> lost() const {
        return [id = text("id")] { say("lost", "\"id\":" + id); };
    }

    std::string grant(const std::optional<Lock>& lock) const {
        if (lock) session->lock = *lock;
        return lock && lock->fencing_token ? json(std::to_string(*lock->fencing_token)) : json(lock.has_value());
    }

    // Both return JSON. A transaction keeps its writes until it commits.
    std::string perform(const std::string& address) const;
    std::string result() const {
        std::string name = text("call");
        if (name == "release") origin->lock.release();
        else if (name == "begin") session->transaction = random_name();
        else if (origin && name == "put") origin->writes[text("key")] = text("value");
        else if (origin && name == "get" && origin->writes.contains(text("key"))) return json(origin->writes[text("key")]);
        else return perform(addresses.contains(text("server")) ? addresses.at(text("server")) : "");
        return "null";
    }

    void answer() const {
        std::string id = "\"id\":" + text("id");
        try {
            say("ok", id + ",\"value\":" + result());
        } catch (const Refused& refusal) {
            say("refused", id + ",\"error\":" + json(std::string(refusal.what())));
        } catch (const std::logic_error& mistake) {
            exit_with(mistake.what());
        } catch (const std::bad_function_call& mistake) {
            exit_with(mistake.what());
        } catch (const std::exception& error) {
            say("unknown", id + ",\"error\":" + json(std::string(error.what())));
        }
    }

    static std::string random_name() {
        std::uint64_t random;
        if (getrandom(&random, sizeof random, 0) < 0) throw std::runtime_error(std::strerror(errno));
        return std::to_string(random >> 11);
    }
};

// The fields of the line "ready", in JSON.
inline std::map<std::string, std::string> offer();

inline void say_ready() {
    std::string fields;
    for (const auto& [name, value] : offer()) {
        if (value == "[]" || value == "-1") exit_with("TODO: fill in the constants in calls.cpp, such as " + name);
        fields += (fields.empty() ? "" : ",") + json(name) + ":" + value;
    }
    std::vector<std::string> servers;
    for (const auto& entry : addresses) servers.push_back(entry.first);
    say("ready", fields + (servers.empty() ? "" : ",\"servers\":" + json(servers)));
}

}  // namespace skerry

int main() {
    dup2(STDERR_FILENO, STDOUT_FILENO);
    std::setvbuf(stdout, nullptr, _IOLBF, 0);
    std::signal(SIGPIPE, SIG_IGN);
    skerry::say_ready();
    // By the id of each call.
    std::map<std::string, std::shared_ptr<skerry::Session>> sessions;
    char* line = nullptr;
    for (std::size_t size = 0; getline(&line, &size, stdin) > 0;) {
        skerry::Call call{skerry::Json::parse(line), std::make_shared<skerry::Session>(), nullptr};
        sessions[call.text("id")] = call.session;
        call.origin = sessions[call.text("of")];
        if (call.text("call") != "cancel") std::thread(&skerry::Call::answer, call).detach();
        else if (call.origin) call.origin->stop.request_stop();
    }
    _exit(0);
}
