    10.000 s  pc52 submits job 1 to server14, a fax for pc53 (a).
    10.223 s  pc52 submits job 2 to server14, a fax for ws54: only the header, as the pages are already there (a).
    10.223 s  pc52 submits job 3 to server14, a fax for ws55: only the header, as the pages are already there (a).
    10.224 s  server14 accepts job 1.
    10.224 s  server14 notifies pc53 that job 1 has been received (e).
    10.224 s  server14 accepts job 2.
    10.224 s  server14 notifies ws54 that job 2 has been received (e).
    10.224 s  server14 accepts job 3.
    10.224 s  server14 notifies ws55 that job 3 has been received (e).
    10.225 s  server14 needs disk space for job 1 and asks server15 and server16 (b, round 1).
    10.225 s  server14 needs disk space for job 2 and asks server15 and server16 (b, round 2).
    10.225 s  server14 needs disk space for job 3 and asks server15 and server16 (b, round 3).
    10.227 s  server15 can't help server14 with job 1 (b).
    10.227 s  server15 can't help server14 with job 2 (b).
    10.227 s  server15 can't help server14 with job 3 (b).
    10.229 s  server16 can't help server14 with job 1 (b).
    10.229 s  server16 can't help server14 with job 2 (b).
    10.229 s  server16 can't help server14 with job 3 (b).
    10.232 s  No peer can help server14 with job 1 now.
    10.232 s  No peer can help server14 with job 2 now.
    10.233 s  No peer can help server14 with job 3 now.
   130.225 s  pc53 asks server14 for the image of job 1 (f).
   131.252 s  server14 sends pc53 the image of job 1 (a).
   131.476 s  Job 1 is delivered after 2 min 01 s.
   250.225 s  ws54 asks server14 for the image of job 2 (f).
   251.252 s  server14 sends ws54 the image of job 2 (a).
   251.477 s  Job 2 is delivered after 4 min 01 s.
   610.000 s  server14 deletes job 3: it has expired.
   610.000 s  Job 3 fails after 10 min 00 s.
