// Package lab gives a test a Kafka-compatible cluster, which breaks when the test says so.
//
// Copy this file: it needs the standard library and nothing else. The program is $LOGARIUM, or
// `logarium` on the PATH. Arguments are JSON. Whatever the lab refuses, or finds not as expected,
// fails the test.
package lab

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// A transport of its own takes no proxy from the environment.
var client = http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// Lab is a running cluster. Bootstrap has the brokers' addresses, with commas between them.
type Lab struct{ Bootstrap, Control string }

// Start runs `logarium lab` with these options until the test ends.
func Start(t testing.TB, options ...string) *Lab {
	t.Helper()
	program := os.Getenv("LOGARIUM")
	if program == "" {
		program = "logarium"
	}
	command := exec.Command(program, append([]string{"lab"}, options...)...)
	command.Stderr = os.Stderr
	// The cluster ends when its stdin closes, which the system does even if the test is killed.
	stdin, err := command.StdinPipe()
	must(t, err)
	stdout, err := command.StdoutPipe()
	must(t, err)
	must(t, command.Start())
	t.Cleanup(func() {
		stdin.Close()
		command.Wait()
	})
	ready, err := bufio.NewReader(stdout).ReadBytes('\n')
	if err != nil {
		t.Fatalf("%s lab has ended; its stderr says why", program)
	}
	var lab Lab
	must(t, json.Unmarshal(ready, &lab))
	return &lab
}

// Call asks any route of the control port, and returns the JSON of the answer.
func (lab *Lab) Call(t testing.TB, method, path, body string) []byte {
	t.Helper()
	request, err := http.NewRequest(method, lab.Control+path, strings.NewReader(body))
	must(t, err)
	response, err := client.Do(request)
	must(t, err)
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	must(t, err)
	if response.StatusCode >= 300 {
		var refusal struct{ Error string }
		must(t, json.Unmarshal(answer, &refusal))
		t.Fatalf("%s %s: %s", method, path, refusal.Error)
	}
	return answer
}

// Fault posts a fault or a list of them, and returns the id of the first.
func (lab *Lab) Fault(t testing.TB, fault string) string {
	t.Helper()
	var posted struct{ ID string }
	must(t, json.Unmarshal(lab.Call(t, "POST", "/faults", fault), &posted))
	return posted.ID
}

// Wait returns when the conditions are true. How: `"within": "30s"`, `"after": "kill"`.
func (lab *Lab) Wait(t testing.TB, until string, how ...string) {
	t.Helper()
	lab.Call(t, "POST", "/wait", object(`"until": `+until, how))
}

// Heal ends all faults, and starts who is down.
func (lab *Lab) Heal(t testing.TB) {
	t.Helper()
	lab.Call(t, "DELETE", "/faults", "")
}

// Verdict heals, waits for rest, and fails unless all is as expected. How: `"unique": "key"`, ...
func (lab *Lab) Verdict(t testing.TB, expect string, how ...string) []byte {
	t.Helper()
	answer := lab.Call(t, "POST", "/verdict", object(`"expect": `+expect, how))
	var verdict struct {
		AsExpected bool `json:"as_expected"`
		Report     string
	}
	must(t, json.Unmarshal(answer, &verdict))
	if !verdict.AsExpected {
		t.Fatalf("%s", verdict.Report)
	}
	return answer
}

func object(first string, others []string) string {
	return "{" + strings.Join(append([]string{first}, others...), ", ") + "}"
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
