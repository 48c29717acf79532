/** The client in Go that `skerry init` writes for a Go project. Only the calls are left to fill in, and they are marked with `TODO`. */

import type { ServerAddress } from '../cluster/addresses.ts';
import { blankMark, type ClientType } from '../cluster/scenario-text.ts';
import {
  type ClientProgram,
  type ClientRequest,
  clientHeading,
  linesComment,
  lossComment,
  serversComment,
} from './client-program.ts';

const calls: Readonly<Record<ClientType, string>> = {
  kv: `func put(address, key, value string) error {
	panic("${blankMark}: write the value")
}

func get(address, key string) (value string, isFound bool, err error) {
	panic("${blankMark}: read the value")
}`,
  mutex: `// ${lossComment}
const reportsLoss = false

// acquire returns nil, and no error, if the lock is taken. If the lock must be extended, start a goroutine for that,
// which release stops, and which calls lost once the lock can no longer be trusted. Leave fencingToken at 0 if there is none.
func acquire(address, key string, lost func()) (release func() error, fencingToken uint64, err error) {
	panic("${blankMark}: acquire the lock")
}`,
};

const dispatch: Readonly<Record<ClientType, string>> = {
  kv: `var ready = line{"skerry": "ready", "calls": []string{"put", "get"}}

func perform(c call) (interface{}, error) {
	if c.Call == "put" {
		return nil, put(addresses[c.Server], c.Key, c.Value.String())
	}
	value, isFound, err := get(addresses[c.Server], c.Key)
	if !isFound {
		return nil, err
	}
	return value, err
}`,
  mutex: `var ready = line{"skerry": "ready", "calls": []string{"acquire", "release"}, "reportsLoss": reportsLoss}

// The function that releases each lock, by the id of the call that has acquired it.
var releases sync.Map

func perform(c call) (interface{}, error) {
	if c.Call == "release" {
		release, _ := releases.Load(c.Of)
		return nil, release.(func() error)()
	}
	release, token, err := acquire(addresses[c.Server], c.Key, func() { say(line{"skerry": "lost", "id": c.ID}) })
	releases.Store(c.ID, release)
	if release != nil && token > 0 {
		return fmt.Sprint(token), err
	}
	return release != nil, err
}`,
};

function addressLines(addresses: readonly ServerAddress[]): string {
  const width = Math.max(...addresses.map(({ server }) => server.length)) + '"":'.length;
  return addresses
    .map(
      ({ server, address, note }) =>
        `\t${`"${server}":`.padEnd(width)} "${address}",${note ? ` // ${note}` : ''}\n`,
    )
    .join('');
}

const callsText = (type: ClientType, addresses: readonly ServerAddress[]): string =>
  `${clientHeading('//', 'return errRefused')}
package main

// ${serversComment}
var addresses = map[string]string{
${addressLines(addresses)}}

${calls[type]}`;

const linesText = (type: ClientType): string =>
  `// ${linesComment}
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"sort"
	"sync"
)

var errRefused = errors.New("refused")

type line map[string]interface{}

type call struct {
	ID, Of            int
	Call, Server, Key string
	Value             json.Number
}

${dispatch[type]}

var outputLock sync.Mutex

func say(fields line) {
	outputLock.Lock()
	defer outputLock.Unlock()
	text, _ := json.Marshal(fields)
	fmt.Println(string(text))
}

func answer(c call) {
	value, err := perform(c)
	switch {
	case err == nil:
		say(line{"skerry": "ok", "id": c.ID, "value": value})
	case errors.Is(err, errRefused):
		say(line{"skerry": "refused", "id": c.ID, "error": err.Error()})
	default:
		say(line{"skerry": "unknown", "id": c.ID, "error": err.Error()})
	}
}

func main() {
	var servers []string
	for server := range addresses {
		servers = append(servers, server)
	}
	if len(servers) > 0 {
		sort.Strings(servers)
		ready["servers"] = servers
	}
	say(ready)
	for input := json.NewDecoder(os.Stdin); ; {
		var c call
		if err := input.Decode(&c); err != nil {
			log.Fatal(err)
		}
		go answer(c)
	}
}`;

export const goClient = ({ type, addresses, scenario }: ClientRequest): ClientProgram => ({
  run: `./${scenario}-client`,
  files: {
    [`${scenario}-client/calls.go`]: callsText(type, addresses),
    [`${scenario}-client/lines.go`]: linesText(type),
  },
});
