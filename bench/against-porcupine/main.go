// Checks register histories with Porcupine. Reads one JSON history per line and writes one result per line.
package main

import (
	"encoding/json"
	"math"
	"os"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	// Timeout of a single check.
	limit = 5 * time.Second
	// How long to repeat short checks.
	repeat = 100 * time.Millisecond
)

// An operation on a register; -1 represents null.
type operation struct {
	F        string `json:"f"`
	Expected int    `json:"expected"`
	Value    int    `json:"value"`
	Call     int64  `json:"call"`
	Return   int64  `json:"return"`
	// True if the outcome is unknown.
	Unknown bool `json:"unknown"`
	// True for a compare-and-set whose comparison failed.
	Failed bool `json:"failed"`
}

type result struct {
	Verdict string  `json:"verdict"`
	Ms      float64 `json:"ms"`
}

var register = porcupine.Model{
	Init: func() interface{} { return -1 },
	Step: func(state, input, _ interface{}) (bool, interface{}) {
		switch op := input.(operation); op.F {
		case "read":
			return state == op.Value, state
		case "write":
			return true, op.Value
		default:
			if state == op.Expected {
				return !op.Failed, op.Value
			}
			return op.Failed || op.Unknown, state
		}
	},
}

func check(history []operation) result {
	operations := make([]porcupine.Operation, len(history))
	for i, op := range history {
		end := op.Return
		if op.Unknown {
			end = math.MaxInt64
		}
		operations[i] = porcupine.Operation{ClientId: i, Input: op, Call: op.Call, Return: end}
	}
	var verdict porcupine.CheckResult
	var times []float64
	for began := time.Now(); len(times) < 3 || time.Since(began) < repeat; {
		start := time.Now()
		verdict = porcupine.CheckOperationsTimeout(register, operations, limit)
		times = append(times, float64(time.Since(start))/float64(time.Millisecond))
		if times[len(times)-1] > 1_000 {
			break
		}
	}
	sort.Float64s(times)
	return result{string(verdict), times[len(times)/2]}
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var history []operation
		if err := input.Decode(&history); err != nil {
			panic(err)
		}
		if err := output.Encode(check(history)); err != nil {
			panic(err)
		}
	}
}
