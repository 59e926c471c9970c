package differential

import (
	"bytes"
	"context"
	"fmt"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"kvorum.dev/interop/harness"
)

const (
	nobody   = ""
	root     = "root"
	password = "pw"
	// hashed is that password as bcrypt makes it. Each server would draw a salt
	// of its own, and their databases could not be equal.
	hashed = "JDJhJDA0JGZpSTA1eHFQOXdIblIxdFB2Q01WWE9ILzZOem84b2NPYy9hdzdKQWFZQm5oOVVxMUlDTngy"
)

var (
	users = []string{"ann", "bob", "cyd", "dan", "é"}
	roles = []string{"r0", "r1", "r2", "r3"}
)

// society is a run in which several users with changing rights ask for things.
type society struct {
	*run
	tokens map[string]map[*side]string
}

// TestSeveralUsersGetTheSameAnswers lets them put the same requests to both
// servers, which must let in and refuse alike, while others change what they
// may; in the end the databases are equal, users and roles included.
func TestSeveralUsersGetTheSameAnswers(t *testing.T) {
	seed, ops := harness.Seed(t), harness.Count(t, "KVORUM_OPS", 1_200, 10_000)
	began := time.Now()
	reference, subject := harness.StartBoth(t, "--bcrypt-cost=4")
	real, ours := newSide(t, reference), newSide(t, subject)
	real.member.AwaitStorageVersion(t)
	ours.member.AwaitStorageVersion(t)
	p := &pair{t: t, real: real, ours: ours, kinds: map[string]int{}, refusals: map[string]int{}}
	s := &society{
		run:    &run{pair: p, world: &world{draw: newDraw(seed), revision: 1, compacted: -1}},
		tokens: map[string]map[*side]string{},
	}
	p.excused = tokenFirst
	s.found()
	for s.operation = 1; s.operation <= ops; s.operation++ {
		pickWeighted(s.world.draw, deeds)(s)
		if s.operation%500 == 0 {
			s.as(root, hashKVCall(0))
		}
	}
	for _, deed := range deeds { // a short run may not draw the rare ones
		deed.value(s)
	}
	s.signIn(root)
	s.as(root, authCall(&pb.AuthDisableRequest{}, pb.AuthClient.AuthDisable))
	s.do(hashKVCall(0))
	s.do(hashCall())
	fmt.Printf("%d operations compared in %v\n%s\n%s\n", ops, time.Since(began).Round(time.Second),
		summary("requests", s.kinds), summary("refusals", s.refusals))
}

// tokenFirst is true when both refuse, and ours for the token that the real
// server would have looked at only after the rest of the request.
func tokenFirst(real, ours answer) bool {
	code := status.Code(real.err)
	return status.Code(ours.err) == codes.Unauthenticated &&
		(code == codes.InvalidArgument || code == codes.Unimplemented)
}

// found makes the first users and switches authentication on.
func (s *society) found() {
	s.addUser(nobody, root)
	s.as(nobody, authCall(&pb.AuthUserGrantRoleRequest{User: root, Role: root}, pb.AuthClient.UserGrantRole))
	for i, user := range users {
		s.addUser(nobody, user)
		role := roles[i%len(roles)]
		s.as(nobody, authCall(&pb.AuthRoleAddRequest{Name: role}, pb.AuthClient.RoleAdd))
		s.as(nobody, authCall(&pb.AuthUserGrantRoleRequest{User: user, Role: role}, pb.AuthClient.UserGrantRole))
	}
	s.enable()
}

func (s *society) enable() {
	s.as(nobody, authCall(&pb.AuthEnableRequest{}, pb.AuthClient.AuthEnable))
	for _, user := range append([]string{root}, users...) {
		s.signIn(user)
	}
}

// signIn gets each server's own token.
func (s *society) signIn(user string) {
	request := &pb.AuthenticateRequest{Name: user, Password: password}
	tokens := map[*side]string{s.real: "", s.ours: ""}
	real, ours := s.both(call{request, func(ctx context.Context, at *side) answer {
		return one(at.auth.Authenticate(ctx, request))
	}})
	for at, a := range map[*side]answer{s.real: real, s.ours: ours} {
		for _, m := range a.messages {
			tokens[at], m.(*pb.AuthenticateResponse).Token = m.(*pb.AuthenticateResponse).Token, ""
		}
	}
	if d := difference(normalise(request, real), normalise(request, ours)); d != "" {
		s.mismatch("%s\nsigning in: %s", d, user)
	}
	if real.err == nil {
		s.tokens[user] = tokens
	}
}

// as performs a call as the given user.
func (s *society) as(user string, c call) answer {
	return s.do(call{c.request, func(ctx context.Context, at *side) answer {
		if token := s.tokens[user][at]; token != "" {
			ctx = metadata.AppendToOutgoingContext(ctx, "token", token)
		}
		return c.perform(ctx, at)
	}})
}

// somebody picks a user: sometimes root, and rarely the anonymous one.
func (s *society) somebody() string {
	switch n := s.world.IntN(100); {
	case n < 5:
		return nobody
	case n < 15:
		return root
	default:
		return pick(s.world.draw, users...)
	}
}

// ruler is mostly root, because other users may not change users.
func (s *society) ruler() string {
	if s.world.chance(85) {
		return root
	}
	return s.somebody()
}

func (s *society) addUser(by, name string) {
	request := &pb.AuthUserAddRequest{Name: name, Password: password}
	if s.operation > 0 && s.world.chance(10) {
		request = &pb.AuthUserAddRequest{Name: name, Options: &authpb.UserAddOptions{NoPassword: true}}
	}
	s.as(by, authCall(request, pb.AuthClient.UserAdd))
	s.changePassword(by, name)
}

func (s *society) changePassword(by, name string) {
	s.as(by, authCall(&pb.AuthUserChangePasswordRequest{Name: name, HashedPassword: hashed},
		pb.AuthClient.UserChangePassword))
}

func (s *society) role() string {
	if s.world.chance(5) {
		return pick(s.world.draw, "", root, "none")
	}
	return pick(s.world.draw, roles...)
}

func (s *society) user() string {
	if s.world.chance(5) {
		return pick(s.world.draw, "", "none")
	}
	return pick(s.world.draw, users...)
}

// permissions are what a role may do, as the real server says.
func (s *society) permissions(role string) []*authpb.Permission {
	for _, m := range s.as(root, authCall(&pb.AuthRoleGetRequest{Role: role}, pb.AuthClient.RoleGet)).messages {
		return m.(*pb.AuthRoleGetResponse).Perm
	}
	return nil
}

// grantPermission gives a role at most as many as the real server keeps in a
// fixed order: Go sorts up to twelve stably.
func (s *society) grantPermission() {
	role := s.role()
	if len(s.permissions(role)) >= 12 {
		s.revokePermission(role)
		return
	}
	key, end := s.world.span()
	permission := &authpb.Permission{Key: key, RangeEnd: end, PermType: pick(s.world.draw,
		authpb.Permission_READ, authpb.Permission_WRITE, authpb.Permission_READWRITE)}
	if s.world.chance(2) {
		permission = nil
	}
	s.as(s.ruler(), authCall(&pb.AuthRoleGrantPermissionRequest{Name: role, Perm: permission},
		pb.AuthClient.RoleGrantPermission))
}

// revokePermission takes away one that the role has, if it has any.
func (s *society) revokePermission(role string) {
	request := &pb.AuthRoleRevokePermissionRequest{Role: role, Key: s.world.key()}
	if granted := s.permissions(role); len(granted) > 0 {
		one := pick(s.world.draw, granted...)
		request.Key, request.RangeEnd = one.Key, one.RangeEnd
	}
	s.as(s.ruler(), authCall(request, pb.AuthClient.RoleRevokePermission))
}

// deeds are the possible actions, by weight.
var deeds = []weighted[func(s *society)]{
	{2500, func(s *society) { s.as(s.somebody(), rangeCall(forward(s.world.rangeRequest()))) }},
	{300, func(s *society) { s.as(s.somebody(), streamCall(forward(s.world.streamRequest()))) }},
	{2200, func(s *society) { s.note(s.as(s.somebody(), putCall(s.world.putRequest()))) }},
	{600, func(s *society) { s.note(s.as(s.somebody(), deleteCall(forward(s.world.deleteRequest())))) }},
	{2000, func(s *society) {
		s.note(s.as(s.somebody(), txnCall(forwardAll(spareRealEtcd(s.world.txnRequest(2))))))
	}},
	{300, func(s *society) { s.as(s.somebody(), grantCall(s.world.leaseGrantRequest())) }},
	{100, func(s *society) {
		s.note(s.as(s.somebody(), revokeCall(&pb.LeaseRevokeRequest{ID: s.world.leaseID()})))
	}},
	{150, func(s *society) {
		s.as(s.somebody(), timeToLiveCall(&pb.LeaseTimeToLiveRequest{ID: s.world.leaseID(), Keys: s.world.chance(60)}))
	}},
	{80, func(s *society) { s.as(s.somebody(), leasesCall()) }},
	{100, func(s *society) { s.as(s.somebody(), keepAliveCall(s.world.leaseID(), s.world.leaseID())) }},
	{40, func(s *society) { s.as(s.somebody(), statusCall()) }},
	{40, func(s *society) { s.as(s.somebody(), membersCall(s.world.chance(50))) }},
	{40, func(s *society) { s.as(s.somebody(), alarmCall(&pb.AlarmRequest{})) }},
	{40, func(s *society) { s.as(s.somebody(), hashKVCall(0)) }},
	{10, func(s *society) { s.as(pick(s.world.draw, users...), defragmentCall()) }},
	{10, func(s *society) { s.as(pick(s.world.draw, users...), snapshotCall()) }},
	{10, func(s *society) { s.as(pick(s.world.draw, users...), compactCall(s.world.compactRequest())) }},

	{300, func(s *society) { s.signIn(s.user()) }},
	{30, func(s *society) { s.addUser(s.ruler(), s.user()) }},
	{15, func(s *society) {
		s.as(s.ruler(), authCall(&pb.AuthUserDeleteRequest{Name: pick(s.world.draw, s.user(), root)},
			pb.AuthClient.UserDelete))
	}},
	{15, func(s *society) { s.changePassword(s.ruler(), s.user()) }},
	{80, func(s *society) {
		s.as(s.ruler(), authCall(&pb.AuthUserGrantRoleRequest{User: s.user(), Role: s.role()},
			pb.AuthClient.UserGrantRole))
	}},
	{60, func(s *society) {
		s.as(s.ruler(), authCall(&pb.AuthUserRevokeRoleRequest{Name: pick(s.world.draw, s.user(), root), Role: s.role()},
			pb.AuthClient.UserRevokeRole))
	}},
	{30, func(s *society) {
		s.as(s.ruler(), authCall(&pb.AuthRoleAddRequest{Name: s.role()}, pb.AuthClient.RoleAdd))
	}},
	{10, func(s *society) {
		s.as(s.ruler(), authCall(&pb.AuthRoleDeleteRequest{Role: s.role()}, pb.AuthClient.RoleDelete))
	}},
	{250, (*society).grantPermission},
	{60, func(s *society) { s.revokePermission(s.role()) }},
	{60, func(s *society) {
		s.as(s.somebody(), authCall(&pb.AuthUserGetRequest{Name: s.user()}, pb.AuthClient.UserGet))
	}},
	{60, func(s *society) {
		s.as(s.somebody(), authCall(&pb.AuthRoleGetRequest{Role: s.role()}, pb.AuthClient.RoleGet))
	}},
	{20, func(s *society) { s.as(s.somebody(), authCall(&pb.AuthUserListRequest{}, pb.AuthClient.UserList)) }},
	{20, func(s *society) { s.as(s.somebody(), authCall(&pb.AuthRoleListRequest{}, pb.AuthClient.RoleList)) }},
	{40, func(s *society) { s.as(nobody, authCall(&pb.AuthStatusRequest{}, pb.AuthClient.AuthStatus)) }},
	{5, func(s *society) {
		s.as(s.ruler(), authCall(&pb.AuthDisableRequest{}, pb.AuthClient.AuthDisable))
		s.enable()
	}},
}

// authCall makes a call of a method of the Auth service.
func authCall[Q, A proto.Message](
	request Q, method func(pb.AuthClient, context.Context, Q, ...grpc.CallOption) (A, error),
) call {
	return call{request, func(ctx context.Context, s *side) answer { return one(method(s.auth, ctx, request)) }}
}

// spanned is a request about a range of keys.
type spanned interface {
	GetKey() []byte
	GetRangeEnd() []byte
}

// forward reverses a range that ends before it begins. In etcd, the permission to read such a range depends on the
// order of the grants.
func forward[Q spanned](request Q) Q {
	key, end := request.GetKey(), request.GetRangeEnd()
	if len(end) == 0 || len(end) == 1 && end[0] == 0 || bytes.Compare(key, end) < 0 {
		return request
	}
	switch r := any(request).(type) {
	case *pb.RangeRequest:
		r.RangeEnd = nil
	case *pb.DeleteRangeRequest:
		r.RangeEnd = nil
	case *pb.Compare:
		r.RangeEnd = nil
	}
	return request
}

func forwardAll(t *pb.TxnRequest) *pb.TxnRequest {
	for _, c := range t.Compare {
		forward(c)
	}
	for _, op := range append(t.Success[:len(t.Success):len(t.Success)], t.Failure...) {
		switch r := op.Request.(type) {
		case *pb.RequestOp_RequestRange:
			forward(r.RequestRange)
		case *pb.RequestOp_RequestDeleteRange:
			forward(r.RequestDeleteRange)
		case *pb.RequestOp_RequestTxn:
			forwardAll(r.RequestTxn)
		}
	}
	return t
}
