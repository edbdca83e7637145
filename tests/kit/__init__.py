# SPDX-License-Identifier: Apache-2.0
"""kit: what the tests on made-up disks, on stored disks and on real servers share."""
