//go:build go1.27

// Written by skerry init, and not meant to be edited. It reads calls from skerry, hands them to the functions in calls.go,
// and prints their outcomes. docs/reference/clients.md in the package skerry describes these lines.
package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
)

// errRefused says that a call has certainly had no effect. It may be wrapped.
var errRefused = errors.New("refused")

// Step is the part of a booking that one service performs.
type Step struct {
	Service string
	Item    int64
}

// Lock is a lock that the client holds. FencingToken is 0 if there is none.
type Lock struct {
	Release      func() error
	FencingToken uint64
}

// Response is what a server has answered over HTTP.
type Response struct {
	Status int
	Body   string
}

// sendHTTP sends one request on a connection of its own. It follows no redirects.
func sendHTTP(ctx context.Context, address, method, path, body string) (Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, strings.NewReader(body))
	if err != nil {
		panic(err)
	}
	if strings.HasPrefix(body, "{") || strings.HasPrefix(body, "[") {
		request.Header.Set("Content-Type", "application/json")
	} else if body != "" {
		request.Header.Set("Content-Type", "text/plain")
	}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return Response{}, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return Response{response.StatusCode, string(text)}, err
}

// sendLine sends one line on a TCP connection of its own, and returns the first line of the reply.
func sendLine(ctx context.Context, address, line string) (string, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	connection, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return "", err
	}
	context.AfterFunc(ctx, func() { connection.Close() })
	if _, err := io.WriteString(connection, line+"\n"); err != nil {
		return "", err
	}
	reply, err := bufio.NewReader(connection).ReadString('\n')
	if err == io.EOF && reply != "" {
		err = nil
	}
	return strings.TrimRight(reply, "\r\n"), err
}

// The names below begin with "skerry", so that they do not collide with those in calls.go.

type skerryLine map[string]any

type skerryCall struct {
	ID, Of       int
	Call, Server string
	fields       skerryLine
	transaction  *skerryTransaction
}

type skerryTransaction struct {
	name   string
	writes map[string]string
}

// By the id of a call: how to cancel it, the lock that it has acquired, and the transaction that it has begun.
var skerryCancels, skerryLocks, skerryTransactions sync.Map

var skerryOutput = json.NewEncoder(os.Stdout)
var skerryOutputLock sync.Mutex

func (line skerryLine) say() {
	skerryOutputLock.Lock()
	defer skerryOutputLock.Unlock()
	if err := skerryOutput.Encode(line); err != nil {
		panic(err)
	}
}

func (call *skerryCall) text(field string) string { return fmt.Sprint(call.fields[field]) }

func (call *skerryCall) number(field string) int64 {
	number, _ := call.fields[field].(json.Number).Int64()
	return number
}

func (call *skerryCall) steps() (steps []Step) {
	for _, step := range call.fields["steps"].([]any) {
		pair := step.([]any)
		item, _ := pair[1].(json.Number).Int64()
		steps = append(steps, Step{fmt.Sprint(pair[0]), item})
	}
	return steps
}

func (call *skerryCall) lost() { skerryLine{"skerry": "lost", "id": call.ID}.say() }

func (call *skerryCall) optional(value string, isFound bool, err error) (any, error) {
	if !isFound {
		return nil, err
	}
	return value, err
}

func (call *skerryCall) list(numbers []int64, err error) (any, error) {
	return append([]int64{}, numbers...), err
}

func (call *skerryCall) grant(lock *Lock, err error) (any, error) {
	if lock == nil || err != nil {
		return false, err
	}
	skerryLocks.Store(call.ID, lock)
	if lock.FencingToken == 0 {
		return true, nil
	}
	return fmt.Sprint(lock.FencingToken), nil
}

// result performs a call. A transaction keeps its writes until it commits.
func (call *skerryCall) result(ctx context.Context) (any, error) {
	if transaction, isKnown := skerryTransactions.Load(call.Of); isKnown {
		call.transaction = transaction.(*skerryTransaction)
	}
	switch {
	case call.Call == "release":
		lock, _ := skerryLocks.Load(call.Of)
		return nil, lock.(*Lock).Release()
	case call.Call == "begin":
		var random uint64
		err := binary.Read(rand.Reader, binary.BigEndian, &random)
		skerryTransactions.Store(call.ID, &skerryTransaction{fmt.Sprint(random >> 11), map[string]string{}})
		return nil, err
	case call.Call == "put" && call.transaction != nil:
		call.transaction.writes[call.text("key")] = call.text("value")
		return nil, nil
	case call.Call == "get" && call.transaction != nil:
		if value, isWritten := call.transaction.writes[call.text("key")]; isWritten {
			return value, nil
		}
	}
	return call.perform(ctx, addresses[call.Server])
}

func (call *skerryCall) answer(ctx context.Context) {
	value, err := call.result(ctx)
	skerryCancels.Delete(call.ID)
	switch {
	case err == nil:
		skerryLine{"skerry": "ok", "id": call.ID, "value": value}.say()
	case errors.Is(err, errRefused):
		skerryLine{"skerry": "refused", "id": call.ID, "error": err.Error()}.say()
	default:
		skerryLine{"skerry": "unknown", "id": call.ID, "error": err.Error()}.say()
	}
}

func skerrySayReady() {
	ready := skerryOffer()
	for name, value := range ready {
		if text := fmt.Sprint(value); text == "[]" || text == "-1" {
			panic("TODO: fill in the constants in calls.go, such as " + name)
		}
	}
	ready["skerry"] = "ready"
	if len(addresses) > 0 {
		ready["servers"] = slices.Sorted(maps.Keys(addresses))
	}
	ready.say()
}

func main() {
	// What the calls print must not get into the middle of a line for skerry.
	os.Stdout = os.Stderr
	skerrySayReady()
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		call, fields := new(skerryCall), json.NewDecoder(strings.NewReader(input.Text()))
		fields.UseNumber()
		if json.Unmarshal(input.Bytes(), call) != nil || fields.Decode(&call.fields) != nil {
			panic("this is no call: " + input.Text())
		}
		if call.Call != "cancel" {
			// The context stays alive after a success, since it may be extending a lock.
			ctx, cancel := context.WithCancel(context.Background())
			skerryCancels.Store(call.ID, cancel)
			go call.answer(ctx)
		} else if cancel, isRunning := skerryCancels.Load(call.Of); isRunning {
			cancel.(context.CancelFunc)()
		}
	}
}
