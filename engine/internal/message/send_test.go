package message

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"time"

	"mainstay/member"
	"mainstay/replica"
	"mainstay/ring"
)

func TestOnlyBurstsWait(t *testing.T) {
	var s Transport
	order, now := &Message{Order: &Order{}}, time.Second
	wait := func(at time.Duration, m *Message) time.Duration { return s.Send(at, m, nil, false)[0].Within }
	for range 10 * burstSize {
		if now += burstInterval; wait(now, order) != 0 {
			t.Fatal("a message at an even pace waits")
		}
	}
	for range 100 * burstSize {
		s.Observe(now, order)
	}
	if wait(now, order) != burstDelay {
		t.Error("one of thousands does not wait")
	}
	if wait(now, &Message{Update: &replica.Update{Seq: 1}}) != 0 {
		t.Error("a client's update waits")
	}
	if wait(now+time.Second, order) != 0 {
		t.Error("the burst lasts for a second")
	}
}

func TestFragmentsAreSentAgainInTheNextMembership(t *testing.T) {
	payload := make([]byte, 2*ring.MaxPayload)
	if _, err := rand.NewChaCha8([32]byte{}).Read(payload); err != nil {
		t.Fatal(err)
	}
	var s Transport
	deliver := func(list []ring.Submit) (whole []byte) {
		for _, x := range list {
			m, err := Decode(x.Payload)
			if err != nil || len(x.Payload) > ring.MaxPayload || x.Safe != (m.Fragment.Index == m.Fragment.Of-1) {
				t.Fatalf("a fragment of %d bytes, safe %t: %v", len(x.Payload), x.Safe, err)
			}
			if whole, err = s.Receive(1, true, *m.Fragment); err != nil {
				t.Fatal(err)
			}
		}
		return whole
	}
	install := func(seq uint64) []ring.Submit {
		return s.Install(member.RingID{Seq: seq})
	}

	install(1)
	first := s.Send(0, &Message{Update: &replica.Update{}}, payload, true)
	s.Send(0, &Message{Head: &replica.Head{}}, payload, true)
	deliver(first[:1])
	again := install(2)
	if deliver(first[1:]) != nil {
		t.Error("fragments of two memberships were joined")
	}
	if len(again) != len(first) || !bytes.Equal(deliver(again), payload) {
		t.Errorf("%d fragments were sent again, want the %d of the update", len(again), len(first))
	}
	if install(3) != nil {
		t.Error("a delivered message was sent again")
	}
}
