package clouddrain

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// The gate holds back new TCP connections by dropping their SYNs. The kernel opens it when its
// elements expire, whatever happens to this process. It needs no nft program, and corresponds to:
//
//	table ip mainstay-drain {
//		set held { type ipv4_addr; flags timeout; }
//		chain input { type filter hook input priority -10;
//			iif != lo tcp flags syn / syn,ack ip daddr @held drop } }
const gateTable, gateSet, gateChain = "mainstay-drain", "held", "input"

// attribute is an encoded netlink attribute.
type attribute = []byte

func rawAttr(kind int, value ...byte) attribute { return nl.NewRtAttr(kind, value).Serialize() }
func textAttr(kind int, value string) attribute { return rawAttr(kind, nl.ZeroTerminated(value)...) }
func numberAttr(kind int, value int32) attribute {
	return rawAttr(kind, binary.BigEndian.AppendUint32(nil, uint32(value))...)
}

func nestedAttr(kind int, children ...attribute) attribute {
	return rawAttr(kind|unix.NLA_F_NESTED, slices.Concat(children...)...)
}

func dataAttr(kind int, value ...byte) attribute {
	return nestedAttr(kind, rawAttr(unix.NFTA_DATA_VALUE, value...))
}

func expression(name string, attributes ...attribute) attribute {
	return nestedAttr(unix.NFTA_LIST_ELEM, textAttr(unix.NFTA_EXPR_NAME, name), nestedAttr(unix.NFTA_EXPR_DATA, attributes...))
}

func listGateExpressions() []attribute {
	const register, loopback, drop, syn, ack = unix.NFT_REG_1, 1, 0, 0x02, 0x10
	meta := func(key int32) attribute {
		return expression("meta", numberAttr(unix.NFTA_META_KEY, key), numberAttr(unix.NFTA_META_DREG, register))
	}
	payload := func(base, offset, length int32) attribute {
		return expression("payload", numberAttr(unix.NFTA_PAYLOAD_DREG, register), numberAttr(unix.NFTA_PAYLOAD_BASE, base),
			numberAttr(unix.NFTA_PAYLOAD_OFFSET, offset), numberAttr(unix.NFTA_PAYLOAD_LEN, length))
	}
	compare := func(op int32, value ...byte) attribute {
		return expression("cmp", numberAttr(unix.NFTA_CMP_SREG, register), numberAttr(unix.NFTA_CMP_OP, op), dataAttr(unix.NFTA_CMP_DATA, value...))
	}
	return []attribute{
		meta(unix.NFT_META_IIF), compare(unix.NFT_CMP_NEQ, binary.NativeEndian.AppendUint32(nil, loopback)...),
		meta(unix.NFT_META_L4PROTO), compare(unix.NFT_CMP_EQ, unix.IPPROTO_TCP),
		payload(unix.NFT_PAYLOAD_TRANSPORT_HEADER, 13, 1),
		expression("bitwise", numberAttr(unix.NFTA_BITWISE_SREG, register), numberAttr(unix.NFTA_BITWISE_DREG, register), numberAttr(unix.NFTA_BITWISE_LEN, 1),
			dataAttr(unix.NFTA_BITWISE_MASK, syn|ack), dataAttr(unix.NFTA_BITWISE_XOR, 0)),
		compare(unix.NFT_CMP_EQ, syn),
		payload(unix.NFT_PAYLOAD_NETWORK_HEADER, 16, 4),
		expression("lookup", textAttr(unix.NFTA_LOOKUP_SET, gateSet), numberAttr(unix.NFTA_LOOKUP_SREG, register)),
		expression("immediate", numberAttr(unix.NFTA_IMMEDIATE_DREG, unix.NFT_REG_VERDICT),
			nestedAttr(unix.NFTA_IMMEDIATE_DATA, nestedAttr(unix.NFTA_DATA_VERDICT, numberAttr(unix.NFTA_VERDICT_CODE, drop)))),
	}
}

func encodeMessage(kind, flags uint16, family byte, subsystem uint16, attributes ...attribute) []byte {
	body := slices.Concat(binary.BigEndian.AppendUint16([]byte{family, unix.NFNETLINK_V0}, subsystem), slices.Concat(attributes...))
	header, _ := binary.Append(nil, binary.NativeEndian, unix.NlMsghdr{Len: uint32(unix.NLMSG_HDRLEN + len(body)), Type: kind, Flags: unix.NLM_F_REQUEST | flags}) // it has a fixed size
	return append(header, body...)
}

// change is a message about the gate's table. The table's name is the first attribute of all kinds.
func change(kind uint16, attributes ...attribute) []byte {
	flags := uint16(unix.NLM_F_ACK)
	if kind != unix.NFT_MSG_DELTABLE {
		flags |= unix.NLM_F_CREATE
	}
	return encodeMessage(unix.NFNL_SUBSYS_NFTABLES<<8|kind, flags, unix.NFPROTO_IPV4, 0, textAttr(unix.NFTA_TABLE_NAME, gateTable), slices.Concat(attributes...))
}

// closeGate holds back new connections to some addresses for a time.
func closeGate(held []netip.Addr, d time.Duration) error {
	const addressType = 7 // ipv4_addr, for "nft list"
	var elements []attribute
	for _, a := range held {
		elements = append(elements, nestedAttr(unix.NFTA_LIST_ELEM, dataAttr(unix.NFTA_SET_ELEM_KEY, a.AsSlice()...),
			rawAttr(unix.NFTA_SET_ELEM_TIMEOUT, binary.BigEndian.AppendUint64(nil, uint64(d.Milliseconds()))...)))
	}
	err := replaceGate(change(unix.NFT_MSG_NEWTABLE),
		change(unix.NFT_MSG_NEWSET, textAttr(unix.NFTA_SET_NAME, gateSet), numberAttr(unix.NFTA_SET_ID, 1), numberAttr(unix.NFTA_SET_FLAGS, unix.NFT_SET_TIMEOUT),
			numberAttr(unix.NFTA_SET_KEY_TYPE, addressType), numberAttr(unix.NFTA_SET_KEY_LEN, 4)),
		change(unix.NFT_MSG_NEWSETELEM, textAttr(unix.NFTA_SET_ELEM_LIST_SET, gateSet), nestedAttr(unix.NFTA_SET_ELEM_LIST_ELEMENTS, elements...)),
		change(unix.NFT_MSG_NEWCHAIN, textAttr(unix.NFTA_CHAIN_NAME, gateChain), textAttr(unix.NFTA_CHAIN_TYPE, "filter"),
			nestedAttr(unix.NFTA_CHAIN_HOOK, numberAttr(unix.NFTA_HOOK_HOOKNUM, unix.NF_INET_LOCAL_IN), numberAttr(unix.NFTA_HOOK_PRIORITY, -10))),
		change(unix.NFT_MSG_NEWRULE, textAttr(unix.NFTA_RULE_CHAIN, gateChain), nestedAttr(unix.NFTA_RULE_EXPRESSIONS, listGateExpressions()...)))
	if err != nil {
		return fmt.Errorf("hold back new connections with nftables: %w", err)
	}
	return nil
}

func openGate() error {
	if err := replaceGate(); err != nil {
		return fmt.Errorf("delete the nftables table %s: %w", gateTable, err)
	}
	return nil
}

// replaceGate deletes the table, if it exists, and makes changes in the same transaction.
func replaceGate(changes ...[]byte) error {
	changes = append([][]byte{change(unix.NFT_MSG_NEWTABLE), change(unix.NFT_MSG_DELTABLE)}, changes...)
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_NETFILTER)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	batch := slices.Concat(encodeMessage(unix.NFNL_MSG_BATCH_BEGIN, 0, unix.AF_UNSPEC, unix.NFNL_SUBSYS_NFTABLES), slices.Concat(changes...),
		encodeMessage(unix.NFNL_MSG_BATCH_END, 0, unix.AF_UNSPEC, unix.NFNL_SUBSYS_NFTABLES))
	if err := unix.Sendto(fd, batch, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return err
	}
	reply := make([]byte, 4096)
	for range changes { // the kernel has queued one acknowledgment for each
		n, _, err := unix.Recvfrom(fd, reply, unix.MSG_DONTWAIT)
		if err != nil {
			return err
		}
		if n < unix.NLMSG_HDRLEN+4 {
			return errors.New("short acknowledgment")
		}
		if code := int32(binary.NativeEndian.Uint32(reply[unix.NLMSG_HDRLEN:])); code != 0 {
			return syscall.Errno(-code)
		}
	}
	return nil
}
