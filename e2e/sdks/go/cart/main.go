// The cart of ../../README.md in Go.
package main

import (
	"context"
	"log"
	"os"
	"time"

	restate "github.com/restatedev/sdk-go"
	"github.com/restatedev/sdk-go/server"
)

var name, code = os.Getenv("NAME"), os.Getenv("CODE")

func add(ctx restate.Context, item int) (int, error) {
	if code == "reorders" {
		if err := restate.Sleep(ctx, time.Millisecond); err != nil {
			return 0, err
		}
	}
	err := restate.RunVoid(ctx, func(restate.RunContext) error {
		if code == "hangs" && item%2 == 0 {
			time.Sleep(time.Hour)
		}
		return nil
	}, restate.WithName("reserve"))
	if err != nil {
		return 0, err
	}
	if code == "throws" && item%3 == 0 {
		panic("the price is nil")
	}
	if code == "refuses" && item%3 == 0 {
		return 0, restate.TerminalErrorf("no price")
	}
	return item, restate.Sleep(ctx, time.Second)
}

func notify(_ restate.Context, item int) (int, error) {
	if code == "loses-mail" {
		panic("the address is nil")
	}
	return item, nil
}

func main() {
	cart := restate.NewService(name).
		Handler("add", restate.NewServiceHandler(add)).
		Handler("notify", restate.NewServiceHandler(notify))
	if code != "first" {
		cart.Handler("remind", restate.NewServiceHandler(notify))
	}
	log.Fatal(server.NewRestate().Bind(cart).Start(context.Background(), "127.0.0.1:"+os.Getenv("PORT")))
}
