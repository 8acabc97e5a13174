     0.001 s  slow can take a fax from queue (l).
     0.001 s  fast can take a fax from queue (l).
     6.000 s  a submits job 1 to fast, a fax for far (a).
    10.000 s  b submits job 2 to slow, a fax for far (a).
    10.686 s  fast passes job 1 on to queue (a).
    15.150 s  queue confirms to fast that it has job 1 on disk (d).
    15.150 s  queue gives slow job 1 to send (a).
    15.151 s  fast accepts job 1.
    17.290 s  slow passes job 2 on to queue (a).
    17.737 s  queue gives fast job 2 to send (a).
    20.059 s  queue confirms to slow that it has job 2 on disk (d).
    32.979 s  fast starts sending job 2 to far (k).
    47.737 s  slow asks queue for the status of job 2 (r, round 0).
    50.122 s  Page 1 of job 2 is confirmed at fast.
    50.122 s  Job 2 is delivered after 40.1 s.
    52.450 s  fast tells queue that job 2 has been sent (m).
    52.451 s  fast can take a fax from queue (l).
    52.452 s  queue acknowledges fast's message about job 2 (y).
    52.452 s  queue tells b that job 2 has been sent (m).
    77.737 s  slow asks queue for the status of job 2 (r, round 0).
   107.737 s  slow asks queue for the status of job 2 (r, round 0).
   137.737 s  slow asks queue for the status of job 2 (r, round 0).
   156.918 s  queue confirms to slow that it has job 2 on disk (d).
   191.214 s  slow starts sending job 1 to far (k).
   208.358 s  Page 1 of job 1 is confirmed at slow.
   226.652 s  Page 2 of job 1 is confirmed at slow.
   244.946 s  Page 3 of job 1 is confirmed at slow.
   263.240 s  Page 4 of job 1 is confirmed at slow.
   281.534 s  Page 5 of job 1 is confirmed at slow.
   299.827 s  Page 6 of job 1 is confirmed at slow.
   318.121 s  Page 7 of job 1 is confirmed at slow.
   336.415 s  Page 8 of job 1 is confirmed at slow.
   354.709 s  Page 9 of job 1 is confirmed at slow.
   373.003 s  Page 10 of job 1 is confirmed at slow.
   391.297 s  Page 11 of job 1 is confirmed at slow.
   409.590 s  Page 12 of job 1 is confirmed at slow.
   427.884 s  Page 13 of job 1 is confirmed at slow.
   446.178 s  Page 14 of job 1 is confirmed at slow.
   464.472 s  Page 15 of job 1 is confirmed at slow.
   482.766 s  Page 16 of job 1 is confirmed at slow.
   501.060 s  Page 17 of job 1 is confirmed at slow.
   519.353 s  Page 18 of job 1 is confirmed at slow.
   537.647 s  Page 19 of job 1 is confirmed at slow.
   555.941 s  Page 20 of job 1 is confirmed at slow.
   555.941 s  Job 1 is delivered after 9 min 10 s.
   558.269 s  slow tells queue that job 1 has been sent (m).
   558.270 s  slow can take a fax from queue (l).
   558.270 s  queue acknowledges slow's message about job 1 (y).
   558.270 s  queue tells a that job 1 has been sent (m).
