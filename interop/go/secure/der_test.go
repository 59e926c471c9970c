package secure

import (
	"encoding/asn1"
	"fmt"
	"slices"
)

// value is a node of DER that can be damaged without breaking the lengths around it.
type value struct {
	tag byte
	// content comes before the parts.
	content []byte
	parts   []*value
	// padded makes the length longer than DER allows.
	padded bool
}

// parseValues returns nil unless der consists of values. It also looks into the strings that hold extensions and RSA keys.
func parseValues(der []byte) (values []*value) {
	for len(der) > 0 {
		var raw asn1.RawValue
		rest, err := asn1.Unmarshal(der, &raw)
		if err != nil {
			return nil
		}
		v := &value{tag: der[0], content: slices.Clone(raw.Bytes)}
		isExtension := v.tag == asn1.TagOctetString && len(values) > 0 && values[0].tag == asn1.TagOID
		if raw.IsCompound || isExtension {
			v.content, v.parts = nil, parseValues(raw.Bytes)
		} else if v.tag == asn1.TagBitString && len(raw.Bytes) > 128 && raw.Bytes[1] == 0x30 && len(values) == 1 {
			v.content, v.parts = []byte{0}, parseValues(raw.Bytes[1:])
		}
		values, der = append(values, v), rest
	}
	return values
}

func (v *value) encoded() []byte {
	content := slices.Clone(v.content)
	for _, part := range v.parts {
		content = append(content, part.encoded()...)
	}
	if v.padded {
		return append([]byte{v.tag, 0x83, 0, byte(len(content) >> 8), byte(len(content))}, content...)
	}
	der := must(asn1.Marshal(content))
	der[0] = v.tag
	return der
}

// all is the value and everything in it.
func (v *value) all() []*value {
	all := []*value{v}
	for _, part := range v.parts {
		all = append(all, part.all()...)
	}
	return all
}

// damage makes one change, and describes it.
func (v *value) damage(r *chains) string {
	before := v.encoded()
	odd := one[byte](r, 0, 1, 0x7f, 0x80, 0xff, '.', '@', '_', '*', ' ', '9')
	at, kind := r.Float64(), r.IntN(8) // the lengths of contents are random, and must not change how much is drawn
	inContent, inParts := int(at*float64(len(v.content))), int(at*float64(len(v.parts)))
	switch {
	case kind == 0:
		v.tag = one(r, v.tag^0x20, v.tag^0x80, v.tag+1, v.tag-1, 0x14, 0x16, 0x1c, 0x1e)
	case kind == 1:
		v.padded = true
	case kind == 2:
		v.content, v.parts = nil, nil
	case kind == 3 || len(v.parts) == 0 && len(v.content) == 0:
		v.parts = append(v.parts, &value{tag: one[byte](r, 1, 2, 4, 0x30, 0x80), content: []byte{odd}})
	case len(v.parts) > 0 && kind == 4:
		v.parts = slices.Insert(v.parts, inParts, v.parts[inParts])
	case len(v.parts) > 0 && kind == 5:
		slices.Reverse(v.parts)
	case len(v.parts) > 0:
		v.parts = slices.Delete(v.parts, inParts, inParts+1)
	case kind == 4:
		v.content = slices.Insert(v.content, one(r, 0, inContent, len(v.content)), odd)
	case kind == 5:
		v.content = slices.Delete(v.content, inContent, inContent+1)
	default:
		v.content[inContent] = odd
	}
	return fmt.Sprintf("%.40x became %.40x", before, v.encoded())
}
