// Monitor checks every leaf of a log, and that the log has only grown since the checkpoint saved in STATE-FILE.
// It then saves the new checkpoint in that file.
//
//	go build -mod=mod -o monitor .
//	./monitor http://localhost:8091/log STATE-FILE ORIGIN QUORUM VERIFIER-KEY...
//
// Do not use `go run`, which turns every exit code into 1. ../README.md explains the arguments.
// Give a read token as the URL's password (https://:TOKEN@host:8091/log), and on Linux a private authority in
// SSL_CERT_FILE.
package main

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

// Exit codes.
const (
	invalid     = 1 // a signature, a tile or a leaf is wrong
	usage       = 2 // the arguments or the state file cannot be used
	unreachable = 3 // the node did not respond, or responded with an error
	rewritten   = 4 // a quorum signed a log that contradicts the saved checkpoint
	shorter     = 5 // the log ends before the saved checkpoint
)

func require(ok bool, code int, reason ...any) {
	if !ok {
		log.Println(reason...)
		os.Exit(code)
	}
}
func must[T any](value T, err error) T { require(err == nil, invalid, err); return value }

// A member is a verifier key split into its three parts: name, key id and public key.
type member []string

var verifierKey = regexp.MustCompile(`^([^+]+)\+([0-9a-f]{8})\+([A-Za-z0-9+/]{44})$`)

func (m member) Name() string    { return m[0] }
func (m member) KeyHash() uint32 { return uint32(must(strconv.ParseUint(m[1], 16, 32))) }
func (m member) Verify(text, signature []byte) bool {
	require(len(signature) == 72, invalid, "a signature has the wrong length")
	signed := fmt.Sprintf("cosignature/v1\ntime %d\n%s", binary.BigEndian.Uint64(signature), text)
	return ed25519.Verify(must(base64.StdEncoding.DecodeString(m[2]))[1:], []byte(signed), signature[8:])
}

type server string

func (s server) get(path string) []byte {
	client := http.Client{Timeout: time.Minute}
	response, err := client.Get(string(s) + "/" + strings.NewReplacer("tile/8/data", "tile/entries", "tile/8", "tile").Replace(path))
	require(err == nil, unreachable, "the log is unreachable:", err)
	defer response.Body.Close()
	require(response.StatusCode == 200, unreachable, "the log is unreachable:", response.StatusCode, http.StatusText(response.StatusCode), "for", path)
	body, err := io.ReadAll(response.Body)
	require(err == nil, unreachable, "the log is unreachable:", err)
	return body
}
func (s server) Height() int                     { return 8 }
func (s server) SaveTiles([]tlog.Tile, [][]byte) {}
func (s server) ReadTiles(tiles []tlog.Tile) (data [][]byte, _ error) {
	for _, tile := range tiles {
		data = append(data, s.get(tile.Path()))
	}
	return data, nil
}

// A policy says which checkpoints to trust.
type policy struct {
	origin  string
	quorum  int
	members []note.Verifier
}

// open verifies a checkpoint, and exits with the given code if that fails.
func (p policy) open(checkpoint []byte, source string, code int) tlog.Tree {
	signed, err := note.Open(checkpoint, note.VerifierList(p.members...))
	require(err == nil, code, source, "has no valid checkpoint:", err)
	lines := strings.Split(signed.Text, "\n")
	require(len(lines) > 3 && lines[0] == p.origin, code, source, "has a checkpoint of another log")
	require(len(signed.Sigs) >= p.quorum, code, source, "has a checkpoint with too few signatures")
	return tlog.Tree{N: must(strconv.ParseInt(lines[1], 10, 64)), Hash: must(tlog.ParseHash(lines[2]))}
}

func main() {
	require(len(os.Args) > 5, usage, "usage: monitor URL STATE-FILE ORIGIN QUORUM VERIFIER-KEY...")
	quorum, err := strconv.Atoi(os.Args[4])
	require(err == nil && quorum > 0, usage, "QUORUM must be a positive number")
	node, state, trusted := server(os.Args[1]), os.Args[2], policy{origin: os.Args[3], quorum: quorum}
	for _, key := range os.Args[5:] {
		parts := verifierKey.FindStringSubmatch(key)
		require(parts != nil, usage, key, "is not a verifierKey from GET /members")
		trusted.members = append(trusted.members, member(parts[1:]))
	}

	checkpoint := node.get("checkpoint")
	tree, old := trusted.open(checkpoint, "the node", invalid), tlog.Tree{}
	hashes := tlog.TileHashReader(tree, node) // verifies each tile against the signed root
	if saved, err := os.ReadFile(state); !os.IsNotExist(err) {
		require(err == nil, usage, err)
		old = trusted.open(saved, state, usage)
		require(tree.N >= old.N, shorter, "the log is shorter than before: the node is behind, or the log was cut")
		proof := must(tlog.ProveTree(tree.N, old.N, hashes))
		err := tlog.CheckTree(proof, tree.N, tree.Hash, old.N, old.Hash)
		require(err == nil, rewritten, "the log was rewritten; its checkpoint is now:\n"+string(checkpoint))
	}
	for at := int64(0); at < tree.N; {
		tile, indexes := tlog.Tile{H: 8, L: -1, N: at / 256}, []int64{}
		for ; at < tree.N && tile.W < 256; at, tile.W = at+1, tile.W+1 {
			indexes = append(indexes, tlog.StoredHashIndex(0, at))
		}
		leaves := node.get(tile.Path())
		for _, hash := range must(hashes.ReadHashes(indexes)) {
			require(len(leaves) >= 2, invalid, "a leaf is missing")
			end := 2 + int(binary.BigEndian.Uint16(leaves))
			require(end <= len(leaves) && tlog.RecordHash(leaves[2:end]) == hash, invalid, "a leaf was changed")
			leaves = leaves[end:]
		}
	}
	err = os.WriteFile(state, checkpoint, 0o644)
	require(err == nil, usage, "cannot save the checkpoint:", err)
	fmt.Println("grown from", old.N, "to", tree.N, "leaves, root", tree.Hash)
}
