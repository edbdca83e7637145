# SPDX-License-Identifier: Apache-2.0
# Turns the output of mandoc into C strings of several lines each, which need fewer relocations at
# the start of kmeta than one string for each line. C promises no string longer than 4095 bytes.
{
	gsub(/.\b/, "")
	if (size + length($0) > 3500) {
		print "\"\","
		size = 0
	}
	separator = size ? "\\n" : ""
	size += length($0) + 1
	gsub(/[\\"?]/, "\\\\&")
	print "\"" separator $0 "\""
}
END { print "\"\"," }
