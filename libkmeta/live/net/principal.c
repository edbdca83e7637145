/* SPDX-License-Identifier: Apache-2.0 */
/* principal.c: spells the subject of a certificate like Java's X500Principal, as ACLs need it. */
#ifdef KMETA_WITH_TLS

#include "live/net/principal.h"

/* The attributes that RFC 2253 names. Java spells all others, such as an e-mail address, in numbers. */
static const char *keyword_of(const ASN1_OBJECT *attribute)
{
	static const struct {
		int nid;
		const char *keyword;
	} keywords[] = {
		{ NID_commonName, "CN" },        { NID_countryName, "C" },
		{ NID_localityName, "L" },       { NID_stateOrProvinceName, "ST" },
		{ NID_organizationName, "O" },   { NID_organizationalUnitName, "OU" },
		{ NID_streetAddress, "STREET" }, { NID_domainComponent, "DC" },
		{ NID_userId, "UID" },
	};

	for (size_t i = 0; i < sizeof(keywords) / sizeof(keywords[0]); i++)
		if (keywords[i].nid == OBJ_obj2nid(attribute))
			return keywords[i].keyword;
	return NULL;
}

static void principal_put_text(struct kmeta_buffer *out, const uint8_t *text, int size)
{
	int first = 0, end = size;

	while (first < end && (text[first] == ' ' || text[first] == '\r'))
		first++;
	while (first < end && (text[end - 1] == ' ' || text[end - 1] == '\r'))
		end--;
	for (int i = 0; i < size; i++) {
		if (!text[i])
			buffer_text(out, "\\00");
		else
			buffer_format(out, "%s%c",
			              i < first || i >= end || strchr(",=+<>#;\"\\", text[i]) ? "\\"
			                                                                      : "",
			              text[i]);
	}
}

static void principal_put_entry(struct kmeta_buffer *out, const X509_NAME_ENTRY *entry)
{
	const ASN1_OBJECT *attribute = X509_NAME_ENTRY_get_object(entry);
	const ASN1_STRING *value = X509_NAME_ENTRY_get_data(entry);
	const char *keyword = keyword_of(attribute);
	uint8_t *bytes = NULL;
	const int size =
		keyword ? ASN1_STRING_to_UTF8(&bytes, value) : i2d_ASN1_PRINTABLE(value, &bytes);
	char id[128] = "";

	if (keyword) {
		buffer_format(out, "%s=", keyword);
		principal_put_text(out, bytes, size);
	} else {
		OBJ_obj2txt(id, sizeof(id), attribute, 1);
		buffer_format(out, "%s=#", id);
		for (int i = 0; i < size; i++)
			buffer_format(out, "%02x", bytes[i]);
	}
	OPENSSL_free(bytes);
}

/* The sets go backwards, the entries of one set forwards. */
void principal_put(struct kmeta_buffer *out, const X509_NAME *subject)
{
	for (int end = X509_NAME_entry_count(subject), first = end; end > 0; end = first) {
		const int set = X509_NAME_ENTRY_set(X509_NAME_get_entry(subject, --first));

		while (first > 0 &&
		       X509_NAME_ENTRY_set(X509_NAME_get_entry(subject, first - 1)) == set)
			first--;
		for (int i = first; i < end; i++) {
			principal_put_entry(out, X509_NAME_get_entry(subject, i));
			buffer_text(out, i + 1 < end ? "+" : first ? "," : "");
		}
	}
}

#else

typedef int principal_is_left_out; /* ISO C forbids an empty file */

#endif
