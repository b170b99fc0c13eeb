// Authentication methods with franz-go, over Go's TLS. login_cases.py describes the cases and the output.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const patience = 90 * time.Second

type loginCase struct {
	Name, Group, Bootstrap, Topic, Authority, Certificate, Key string
	Mechanism, User, Password, Token                           string
	Does                                                       []string
}

func (w loginCase) mechanism() sasl.Mechanism {
	switch w.Mechanism {
	case "PLAIN":
		return plain.Auth{User: w.User, Pass: w.Password}.AsMechanism()
	case "SCRAM-SHA-256":
		return scram.Auth{User: w.User, Pass: w.Password}.AsSha256Mechanism()
	case "SCRAM-SHA-512":
		return scram.Auth{User: w.User, Pass: w.Password}.AsSha512Mechanism()
	default:
		return oauth.Auth{Token: w.Token}.AsMechanism()
	}
}

func (w loginCase) tls() (*tls.Config, error) {
	authority, err := os.ReadFile(w.Authority)
	if err != nil {
		return nil, err
	}
	settings := &tls.Config{RootCAs: x509.NewCertPool()}
	settings.RootCAs.AppendCertsFromPEM(authority)
	if w.Certificate != "" {
		own, err := tls.LoadX509KeyPair(w.Certificate, w.Key)
		if err != nil {
			return nil, err
		}
		settings.Certificates = []tls.Certificate{own}
	}
	return settings, nil
}

func (w loginCase) client() (*kgo.Client, error) {
	security, err := w.tls()
	if err != nil {
		return nil, err
	}
	options := []kgo.Opt{
		kgo.SeedBrokers(w.Bootstrap),
		kgo.DialTLSConfig(security),
		kgo.ConsumeTopics(w.Topic),
		kgo.ConsumerGroup(w.Group),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
	}
	if w.Mechanism != "" {
		options = append(options, kgo.SASL(w.mechanism()))
	}
	return kgo.NewClient(options...)
}

func (w loginCase) use(ctx context.Context) (string, error) {
	client, err := w.client()
	if err != nil {
		return "", err
	}
	if err := client.Ping(ctx); err != nil {
		return "", err
	}
	if slices.Contains(w.Does, "write") {
		record := &kgo.Record{Topic: w.Topic, Value: []byte(w.Group)}
		if err := client.ProduceSync(ctx, record).FirstErr(); err != nil {
			return "", err
		}
	}
	for {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return "", err
		}
		for _, record := range fetches.Records() {
			if string(record.Value) == w.Group {
				return "read its own record", nil
			}
		}
	}
}

func main() {
	var logins []loginCase
	if err := json.Unmarshal([]byte(os.Args[1]), &logins); err != nil {
		panic(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	var all sync.WaitGroup
	for _, login := range logins {
		all.Go(func() {
			outcome, err := login.use(ctx)
			if err != nil {
				outcome = err.Error()
			}
			line, _ := json.Marshal(map[string]string{"name": login.Name, "outcome": outcome})
			fmt.Println(string(line))
		})
	}
	all.Wait()
}
