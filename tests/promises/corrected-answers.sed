# Corrections to answers-*.txt, each below its reason.

# A broker that lists the same features in another order has not changed them.
/^diff /s/checksum 1494496893 49276$/checksum 2772575503 48175/
