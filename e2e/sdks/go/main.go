// The services of ../README.md in Go.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	restate "github.com/restatedev/sdk-go"
	"github.com/restatedev/sdk-go/server"
)

var revision, _ = strconv.Atoi(os.Getenv("REVISION"))

type Line[Sku, Quantity any] struct {
	Sku      Sku      `json:"sku"`
	Quantity Quantity `json:"quantity"`
	Note     string   `json:"note,omitempty"`
}

type (
	Order         Line[string, int]
	Retyped       Line[int, int]
	Widened       Line[string, float64]
	Formatted     Line[time.Time, int]
	Listed        Line[[]string, int]
	AddedOptional struct {
		Order
		Coupon *string `json:"coupon,omitempty"`
	}
	AddedRequired struct {
		Order
		Currency string `json:"currency"`
	}
	RemovedOptional struct {
		Sku      string `json:"sku"`
		Quantity int    `json:"quantity"`
	}
	RemovedRequired struct {
		Sku  string `json:"sku"`
		Note string `json:"note,omitempty"`
	}
	Renamed struct {
		RemovedRequired
		Amount int `json:"amount"`
	}
	Recased struct {
		RemovedRequired
		Quantity int
	}
)

func echo[T any](_ restate.Context, value T) (T, error) { return value, nil }

func shapes() restate.ServiceDefinition {
	order := restate.NewServiceHandler(echo[Order])
	changed := restate.NewService("Shapes").
		Handler("AddedOptional", restate.NewServiceHandler(echo[AddedOptional])).
		Handler("AddedRequired", restate.NewServiceHandler(echo[AddedRequired])).
		Handler("RemovedOptional", restate.NewServiceHandler(echo[RemovedOptional])).
		Handler("RemovedRequired", restate.NewServiceHandler(echo[RemovedRequired])).
		Handler("Renamed", restate.NewServiceHandler(echo[Renamed])).
		Handler("Recased", restate.NewServiceHandler(echo[Recased])).
		Handler("Retyped", restate.NewServiceHandler(echo[Retyped])).
		Handler("Widened", restate.NewServiceHandler(echo[Widened])).
		Handler("Formatted", restate.NewServiceHandler(echo[Formatted])).
		Handler("Listed", restate.NewServiceHandler(echo[Listed]))
	if revision == 1 {
		return changed.Handler("Added", order)
	}
	original := restate.NewService("Shapes").Handler("Used", order).Handler("Unused", order)
	for name := range changed.Handlers() {
		original.Handler(name, order)
	}
	return original
}

func read(ctx restate.Context, request string) (Order, error) {
	handler, body, _ := strings.Cut(request, "|")
	return restate.Service[Order](ctx, "Shapes", handler).Request(json.RawMessage(body))
}

func work(_ restate.Context, job string) (string, error) {
	if revision == 1 {
		panic("broken release")
	}
	return job, nil
}

func poll(ctx restate.Context, readyAtMs int64) (restate.Void, error) {
	return restate.Void{}, restate.RunVoid(ctx, func(restate.RunContext) error {
		if time.Now().UnixMilli() < readyAtMs {
			return errors.New("not ready")
		}
		return nil
	})
}

func run(ctx restate.WorkflowContext, programs string) (restate.Void, error) {
	for _, word := range strings.Fields(strings.Split(programs, "|")[revision]) {
		if err := step(ctx, word); err != nil {
			fmt.Println("@caught")
			return restate.Void{}, err
		}
	}
	return restate.Void{}, nil
}

func approve(ctx restate.WorkflowSharedContext, answer string) (restate.Void, error) {
	return restate.Void{}, restate.Promise[string](ctx, "approval").Resolve(answer)
}

func step(ctx restate.WorkflowContext, word string) (err error) {
	switch word {
	case "get":
		_, err = restate.Get[string](ctx, "id")
	case "set":
		restate.Set(ctx, "id", restate.UUID(ctx).String())
	case "sleep":
		err = restate.Sleep(ctx, time.Millisecond)
	case "call":
		_, err = restate.Service[restate.Void](ctx, "Jobs", "poll").Request(0)
	case "promise":
		_, err = restate.Promise[string](ctx, "approval").Result()
	case "awakeable":
		_, _ = restate.Awakeable[string](ctx).Result()
	case "fail":
		err = restate.TerminalErrorf("refused")
	case "throw":
		panic("defect")
	default:
		err = restate.RunVoid(ctx, func(restate.RunContext) error {
			fmt.Println("@step")
			if word == "blocked" && revision == 0 {
				return errors.New("blocked")
			}
			return nil
		}, restate.WithName(word))
	}
	return err
}

func main() {
	log.Fatal(server.NewRestate().
		Bind(shapes()).
		Bind(restate.NewService("Caller").Handler("read", restate.NewServiceHandler(read))).
		Bind(restate.NewService("Jobs").
			Handler("work", restate.NewServiceHandler(work)).
			Handler("poll", restate.NewServiceHandler(poll))).
		Bind(restate.NewWorkflow("Flow").
			Handler("run", restate.NewWorkflowHandler(run)).
			Handler("approve", restate.NewWorkflowSharedHandler(approve))).
		Start(context.Background(), "127.0.0.1:"+os.Getenv("PORT")))
}
