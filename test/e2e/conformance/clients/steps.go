// Helpers shared by the Go client programs. They print one line per step: `ok NAME`, or `failed NAME: why`.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"
)

const patience = 30 * time.Second

var (
	bootstrap = os.Args[1]
	prefix    = os.Args[2]
	compacted = os.Args[3:]
	topics    = []string{prefix + "-a", prefix + "-b", prefix + "-c"}
	group     = prefix + "-group"
)

type step struct {
	name string
	work func(context.Context) error
}

func try(steps []step) {
	for _, step := range steps {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		if err := step.work(ctx); err != nil {
			fmt.Printf("failed %s: %v\n", step.name, strings.Join(strings.Fields(err.Error()), " "))
		} else {
			fmt.Println("ok", step.name)
		}
		cancel()
	}
}

// until polls for a condition, because Kafka's brokers learn of new topics with a delay.
func until(ctx context.Context, isDone func() (bool, error)) error {
	for {
		done, err := isDone()
		if err != nil || done {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// printRecord prints a record of a compacted topic for the test to compare, and reports whether it is the last one.
func printRecord(topic string, offset int64, key []byte) bool {
	fmt.Println("record", topic, offset)
	return string(key) == "end"
}

func expect[T comparable](actual, expected T) error {
	if actual == expected {
		return nil
	}
	return fmt.Errorf("%v instead of %v", actual, expected)
}
