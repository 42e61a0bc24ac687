// Prints errors, headers and settings as Go does by default. See README.md.
package main

import (
	"crypto/tls"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"strings"
)

const secret = "Zq8xV2mKp4R7Lw"

type Settings struct {
	User     string
	Password string
	Port     int
}

type Keys struct {
	SigningKey []byte
	APIKeys    []string
}

func show(kind string, texts ...any) {
	for _, text := range texts {
		fmt.Printf("--- %s\n%s\n", kind, strings.TrimSpace(strings.ReplaceAll(fmt.Sprint(text), "\r", "")))
	}
}

func text(bytes []byte, _ error) string { return string(bytes) }

func failure[T any](_ T, err error) error { return err }

func logLine(args ...any) string {
	var line strings.Builder
	slog.New(slog.NewTextHandler(&line, nil)).Error("refused", args...)
	_, rest, _ := strings.Cut(line.String(), " ")
	return rest
}

func main() {
	settings := Settings{"app", secret, 5432}
	keys := Keys{[]byte(secret), []string{"first", secret}}
	request, _ := http.NewRequest("GET", "https://api.example/orders", nil)
	request.Header.Set("Authorization", "Token "+secret)
	request.Header.Set("X-Api-Key", secret)
	request.AddCookie(&http.Cookie{Name: "theme", Value: "dark"})
	request.AddCookie(&http.Cookie{Name: "sid", Value: secret})
	dump := text(httputil.DumpRequest(request, false))
	form := url.Values{"client_id": {"shop"}, "client_secret": {secret}}

	show("secret",
		fmt.Sprintf("%+v", settings),
		fmt.Sprintf("%+v", &Settings{"app", "two words " + secret, 5432}),
		fmt.Sprintf("%#v", settings),
		fmt.Sprintf("%+q", map[string]string{"user": "app", "password": secret}),
		fmt.Sprintf("%+v", keys),
		fmt.Sprintf("%#v", keys),
		map[string]any{"db": map[string]string{"pass": secret, "user": "app"}},
		request.Header,
		fmt.Sprintf("%#v", request.Header),
		fmt.Sprintf("%q", request.Header),
		text(json.Marshal(request.Header)),
		dump,
		fmt.Sprintf("%q", dump),
		form,
		form.Encode(),
		text(json.Marshal(map[string]string{"body": "user=app&password=" + secret})),
		text(json.Marshal(map[string]string{"body": text(xml.Marshal(settings))})),
		text(xml.Marshal(settings)),
		fmt.Errorf("bad response %q", text(json.Marshal(settings))),
		logLine("token", secret, "settings", settings, "headers", request.Header),
		exec.Command("./backup", "-password", secret, "shop"),
		exec.Command("backup", "--token", secret).Args,
		failure(url.Parse("postgres://app:"+secret+"@db.example:port/shop")),
		failure(http.Get("htp://api.example/orders?access_token="+secret)),
		failure(net.ResolveTCPAddr("tcp", "app:"+secret+"@tcp(db.example:3306)/shop")),
		fmt.Errorf("cannot connect to `host=db.example user=app password=%s dbname=shop`", secret),
	)

	var count struct{ Token int }
	show("harmless",
		fmt.Errorf("cannot fetch token: %w", errors.New("401 Unauthorized")),
		fmt.Errorf("refresh token: %w", io.EOF),
		fmt.Errorf("read password: %w", io.ErrUnexpectedEOF),
		fmt.Errorf("load credentials: %w", failure(os.ReadFile("/run/secrets/token"))),
		fmt.Errorf("read session cookie: %w", failure(request.Cookie("session"))),
		fmt.Errorf("get token: %w", failure(http.Get("htp://login.example/oauth/token"))),
		fmt.Errorf("parse private key: %w", failure(tls.X509KeyPair(nil, nil))),
		fmt.Errorf("decode secret: %w", json.Unmarshal([]byte(`{"Token":"a"}`), &count)),
		fmt.Errorf("auth: %w", os.ErrDeadlineExceeded),
		fmt.Sprintf("%+v", Settings{User: "app", Port: 5432}),
		fmt.Sprintf("%+v", struct{ MaxTokens, TokenCount int }{200000, 64000}),
		fmt.Sprintf("%+v", struct{ Credentials *Settings }{}),
	)
}
